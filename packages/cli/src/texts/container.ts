/** The texts of a member in a container. */
export const containerEn = {
  'help.node.supervise': 'Run the member, the renewal of certificates and the alarms in the container image',
  'option.local': "ask only this machine's member (for a container's health check)",
  'container.only': 'This command runs only in the container image. Elsewhere: tranca node start.',
  'container.noVolume':
    '{folder} is not a volume, so all data would end with this container. Start it with: --volume tranca:{folder}',
  'container.dataOutside':
    '{folder} is on no volume, so the data would end with this container; expected a folder in {volume}. Nothing was changed',
  'container.noAddress':
    'A container cannot take a virtual address; use --balancer, or the addresses of all members. Nothing was changed',
  'container.startNodes':
    'If this container has no member yet, run tranca init or tranca join. Otherwise read: docker logs tranca',
  'container.repaired':
    'Now start this container while the others have a leader: docker compose up -d. It gets all data from them, and votes again once it has caught up.',
  'container.notWritable':
    'User {owner} cannot write to the volume at {folder} ({code}). Mount it for writing, and run on the host: chown -R {owner} FOLDER',
  'container.waiting':
    'This volume has no member yet. Mount a folder with cluster.yml at /setup, or run tranca init or tranca join in this container. If it had a member, mount its old volume.',
  'container.memberEnded': 'The member has ended ({ending}). It starts again in {seconds} s.',
  'container.jobFailed': 'tranca {command} has failed ({ending}). It runs again within a minute.',
  'container.noMember': 'This machine has no member yet: {file} is absent. Run tranca init or tranca join.',
}

export const containerPtBr: Record<keyof typeof containerEn, string> = {
  'help.node.supervise': 'Executa o membro, a renovação de certificados e os alarmes na imagem de contêiner',
  'option.local': 'consulta só o membro desta máquina (para a verificação de saúde de um contêiner)',
  'container.only': 'Este comando só funciona na imagem de contêiner. Fora dela: tranca node start.',
  'container.noVolume':
    '{folder} não é um volume, então todos os dados sumiriam com este contêiner. Inicie-o com: --volume tranca:{folder}',
  'container.dataOutside':
    '{folder} não fica em um volume, então os dados sumiriam com este contêiner; esperava-se uma pasta em {volume}. Nada foi alterado',
  'container.noAddress':
    'Um contêiner não pode assumir um endereço virtual; use --balancer ou os endereços de todos os membros. Nada foi alterado',
  'container.startNodes':
    'Se este contêiner ainda não tem um membro, execute tranca init ou tranca join. Caso contrário, leia: docker logs tranca',
  'container.repaired':
    'Agora inicie este contêiner, enquanto os outros têm um líder: docker compose up -d. Ele recebe deles todos os dados e volta a votar quando se atualiza.',
  'container.notWritable':
    'O usuário {owner} não pode gravar no volume em {folder} ({code}). Monte-o para gravação e execute no host: chown -R {owner} PASTA',
  'container.waiting':
    'Este volume ainda não tem um membro. Monte em /setup uma pasta com cluster.yml, ou execute tranca init ou tranca join neste contêiner. Se ele já tinha um membro, monte o volume antigo.',
  'container.memberEnded': 'O membro terminou ({ending}). Ele inicia de novo em {seconds} s.',
  'container.jobFailed': 'tranca {command} falhou ({ending}). Será executado de novo em até um minuto.',
  'container.noMember':
    'Esta máquina ainda não tem um membro: falta {file}. Execute tranca init ou tranca join.',
}
