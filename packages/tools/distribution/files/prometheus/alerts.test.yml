# promtool test rules alerts.test.yml: each alarm sounds, and only it. The last one: a healthy cluster is silent.
# clusters.test.yml has several clusters.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  # In a, the leader changes in the fifth minute. In b, the evaluation keeps failing.
  - interval: 15s
    input_series:
      - { series: 'tranca_findings{cluster="a",instance="n1",code="numbersLost",severity="bad"}', values: '1x18 stale' }
      - { series: 'tranca_findings{cluster="a",instance="n2",code="findingsUnknown",severity="warn"}', values: '_x19 1 1 stale' }
      - { series: 'tranca_findings{cluster="a",instance="n2",code="numbersLost",severity="bad"}', values: '_x21 1x20' }
      - { series: 'tranca_findings{cluster="a",instance="n1",code="inDoubt",severity="info"}', values: '1x40' }
      - { series: 'tranca_findings{cluster="a",instance="n1",code="clocks",severity="ok"}', values: '1x40' }
      - { series: 'tranca_findings{cluster="b",instance="m1",code="findingsUnknown",severity="warn"}', values: '1x40' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaFinding
        exp_alerts: &findings
          - exp_labels: { severity: critical, cluster: a, code: numbersLost }
            exp_annotations:
              summary: "The cluster has the finding numbersLost: run tranca doctor."
              resumo: "O cluster tem o problema numbersLost: execute tranca doctor."
          - exp_labels: { severity: warning, cluster: b, code: findingsUnknown }
            exp_annotations:
              summary: "The cluster has the finding findingsUnknown: run tranca doctor."
              resumo: "O cluster tem o problema findingsUnknown: execute tranca doctor."
      - { eval_time: 7m, alertname: TrancaFinding, exp_alerts: *findings }
  - interval: 1m
    input_series:
      - { series: 'tranca_service_stopped{instance="n1",service="numbers"}', values: '1x10' }
      - { series: 'tranca_service_stopped{instance="n1",service="locks"}', values: '0x10' }
      - { series: 'tranca_service_stopped{instance="n2",service="locks"}', values: '2x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaServiceStopped
        exp_alerts:
          - exp_labels: { severity: critical, service: numbers }
            exp_annotations:
              summary: "The service numbers is stopped, for some or for all: run tranca doctor."
              resumo: "O serviço numbers parou, para alguns ou para todos: execute tranca doctor."
  - interval: 1m
    input_series:
      - { series: 'up{instance="n1",job="tranca"}', values: '0x10' }
      - { series: 'up{instance="n2",job="tranca"}', values: '1x10' }
      - { series: 'up{instance="n3",job="tranca"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaMemberDown
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1", job: "tranca" }
            exp_annotations:
              summary: "n1 does not answer: repair it today."
              resumo: "n1 não responde: conserte hoje."
  - interval: 1m
    input_series:
      - { series: 'up{instance="n1",job="tranca"}', values: '0x10' }
      - { series: 'up{instance="n2",job="tranca"}', values: '0x10' }
      - { series: 'up{instance="n3",job="tranca"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNoMajority
        exp_alerts:
          - exp_labels: { severity: critical, job: "tranca" }
            exp_annotations:
              summary: "The majority of the members is gone: the cluster stands still."
              resumo: "A maioria dos membros sumiu: o cluster está parado."
  - interval: 1m
    input_series:
      - { series: 'tranca_is_leader{instance="n1"}', values: '0x10' }
      - { series: 'tranca_is_leader{instance="n2"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNoLeader
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "No member leads: nobody gets locks, licenses or numbers."
              resumo: "Nenhum membro lidera: ninguém recebe bloqueios, licenças ou números."
  - interval: 1m
    input_series:
      - { series: 'tranca_address_held{instance="n1"}', values: '1 0x10' }
      - { series: 'tranca_address_held{instance="n2"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaAddressLost
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "The virtual address is not at exactly one machine. Run: tranca address status"
              resumo: "O endereço virtual não está em exatamente uma máquina. Execute: tranca address status"
  - interval: 1m
    input_series:
      - { series: 'tranca_leader_changes_total{instance="n1"}', values: '0+1x10' }
    alert_rule_test:
      - eval_time: 10m
        alertname: TrancaLeaderChanges
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "The leader changed more than three times in ten minutes: look at network, disks and load."
              resumo: "O líder mudou mais de três vezes em dez minutos: veja a rede, os discos e a carga."
  - interval: 1m
    input_series:
      - { series: 'tranca_commit_seconds_bucket{le="0.1"}', values: '0+1x20' }
      - { series: 'tranca_commit_seconds_bucket{le="1"}', values: '0+10x20' }
      - { series: 'tranca_commit_seconds_bucket{le="+Inf"}', values: '0+10x20' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TrancaSlow
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "One request in a hundred takes more than 0.1 s: look at the disks of the members."
              resumo: "Um pedido em cem leva mais de 0,1 s: veja os discos dos membros."
  - interval: 1m
    input_series:
      - { series: 'tranca_member_lag_entries{member="n2"}', values: '20000x20' }
    alert_rule_test:
      - eval_time: 10m
        alertname: TrancaMemberBehind
        exp_alerts:
          - exp_labels: { severity: warning, member: "n2" }
            exp_annotations:
              summary: "n2 is far behind: look at its disk and network."
              resumo: "n2 está muito atrasado: veja o disco e a rede dele."
  - interval: 1m
    input_series:
      - { series: 'tranca_votes{instance="n1"}', values: '0x20' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TrancaNoVote
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1" }
            exp_annotations:
              summary: "n1 does not vote. Run: tranca health"
              resumo: "n1 não vota. Execute: tranca health"
  - interval: 1m
    input_series:
      - { series: 'tranca_drained{instance="n1"}', values: '1x300' }
    alert_rule_test:
      - eval_time: 5h
        alertname: TrancaDrainForgotten
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1" }
            exp_annotations:
              summary: "n1 is still drained. If the maintenance is over: tranca undrain"
              resumo: "n1 ainda está drenado. Se a manutenção terminou: tranca undrain"
  - interval: 1m
    input_series:
      - { series: 'tranca_path_up{member="n2",address="10.0.0.2:5655"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaPathDown
        exp_alerts:
          - exp_labels: { severity: warning, member: "n2", address: "10.0.0.2:5655" }
            exp_annotations:
              summary: "The path to n2 over 10.0.0.2:5655 is out: look at cable and switch."
              resumo: "O caminho até n2 por 10.0.0.2:5655 caiu: veja o cabo e o switch."
  - interval: 1m
    input_series:
      - { series: 'tranca_relayed_connections{instance="n1"}', values: '3x20' }
    alert_rule_test:
      - eval_time: 10m
        alertname: TrancaClientsRelayed
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1" }
            exp_annotations:
              summary: "Clients reach n1, but not the leader: look at the network between them."
              resumo: "Clientes alcançam n1, mas não o líder: veja a rede entre eles."
  - interval: 1m
    input_series:
      - { series: 'tranca_clock_offset_seconds{instance="n1",member="n2"}', values: '-9x20' }
    alert_rule_test:
      - eval_time: 15m
        alertname: TrancaClockWrong
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1", member: "n2" }
            exp_annotations:
              summary: "The clocks of n2 and n1 differ: look at NTP."
              resumo: "Os relógios de n2 e n1 diferem: veja o NTP."
  - interval: 1m
    input_series:
      - { series: 'tranca_disk_full{instance="n1"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaDiskFull
        exp_alerts:
          - exp_labels: { severity: critical, instance: "n1" }
            exp_annotations:
              summary: "The disk of n1 is full: free at least 200 MB."
              resumo: "O disco de n1 está cheio: libere pelo menos 200 MB."
  - interval: 1m
    input_series:
      - { series: 'tranca_certificate_end_seconds{instance="n1",use="peer"}', values: '86400x120' }
    alert_rule_test:
      - eval_time: 90m
        alertname: TrancaCertificateEnds
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1", use: "peer" }
            exp_annotations:
              summary: "A certificate of n1 ends in less than 30 days. Run: tranca cert renew"
              resumo: "Um certificado de n1 vence em menos de 30 dias. Execute: tranca cert renew"
  - interval: 1m
    input_series:
      - { series: 'tranca_backup_last_success_seconds{instance="n1"}', values: '60x4400' }
    alert_rule_test:
      - eval_time: 73h
        alertname: TrancaBackupOld
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "There is no backup of the last two days: look at the logs of the members."
              resumo: "Não há backup dos últimos dois dias: veja os logs dos membros."
  - interval: 1m
    input_series:
      - { series: 'tranca_site_leases_late{instance="n1"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 8m
        alertname: TrancaSiteLeaseLate
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "A site has not renewed its lease: run tranca doctor."
              resumo: "Uma filial não renovou a cessão: execute tranca doctor."
  - interval: 1m
    input_series:
      - { series: 'tranca_site_number_conflicts{instance="n1"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 8m
        alertname: TrancaSiteNumbers
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "A site and its center may issue the same numbers: run tranca doctor."
              resumo: "Uma filial e o centro podem emitir os mesmos números: execute tranca doctor."
  - interval: 1m
    input_series:
      - { series: 'tranca_license_end_seconds{instance="n1"}', values: '864000x120' }
    alert_rule_test:
      - eval_time: 90m
        alertname: TrancaLicenseEnds
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "The license key ends in less than 15 days: ask your supplier for the next one."
              resumo: "A chave de licença vence em menos de 15 dias: peça a próxima ao fornecedor."
  - interval: 1m
    input_series:
      - { series: 'tranca_hardlock_ready{instance="n1"}', values: '1x10' }
      - { series: 'tranca_hardlock_ready{instance="n2"}', values: '0x10' }
      - { series: 'tranca_hardlock_ready{instance="n3"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 8m
        alertname: TrancaLastHardlock
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Only one member has a hardlock that works: if it fails, nobody gets a new license. Run: tranca hardlock status"
              resumo: "Só um membro tem um hardlock que funciona: se ele falhar, ninguém recebe uma licença nova. Execute: tranca hardlock status"
  - interval: 1m
    input_series:
      - { series: 'tranca_hardlock_missing{instance="n1"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNoHardlock
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: "No member has a hardlock that works: nobody gets a new license, and soon nothing else. Plug one in."
              resumo: "Nenhum membro tem um hardlock que funciona: ninguém recebe uma licença nova, e logo mais nada. Conecte um."
  - interval: 1m
    input_series:
      - { series: 'tranca_numbers_in_doubt_oldest_seconds{instance="n1"}', values: '4000x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNumbersInDoubt
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "A number has been in doubt for an hour. Run: tranca sequence reconcile --settle"
              resumo: "Um número está em dúvida há uma hora. Execute: tranca sequence reconcile --settle"
  - interval: 1m
    input_series:
      - { series: 'tranca_locks_stuck{instance="n1"}', values: '0x2 1x8' }
      - { series: 'tranca_locks_stuck{instance="n2"}', values: '0x11' }
    alert_rule_test:
      - { eval_time: 2m, alertname: TrancaLockStuck }
      - eval_time: 5m
        alertname: TrancaLockStuck
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "The holder of a lock has kept others out for a long time. To see who, run: tranca doctor"
              resumo: "Uma trava está presa e bloqueia outros pedidos. Para ver com quem ela está, execute: tranca doctor"
  - interval: 1m
    input_series:
      - { series: 'tranca_build_info{instance="n1",version="1"}', values: '1x1600' }
      - { series: 'tranca_build_info{instance="n2",version="2"}', values: '1x1600' }
    alert_rule_test:
      - eval_time: 25h
        alertname: TrancaVersionsDiffer
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: "Members run different versions: finish the upgrade."
              resumo: "Os membros rodam versões diferentes: termine a atualização."
  - interval: 1m
    input_series:
      - { series: 'tranca_defects_total{instance="n1"}', values: '0 0 1x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaDefect
        exp_alerts:
          - exp_labels: { severity: warning, instance: "n1" }
            exp_annotations:
              summary: "n1 met a defect of the program: send its log to your supplier."
              resumo: "n1 encontrou um defeito do programa: envie o log ao fornecedor."
  - interval: 1m
    input_series:
      - { series: 'up{instance="n1",job="tranca"}', values: '1x20' }
      - { series: 'tranca_hardlock_ready{instance="n1"}', values: '1x20' }
      - { series: 'tranca_hardlock_missing{instance="n1"}', values: '0x20' }
      - { series: 'tranca_votes{instance="n1"}', values: '1x20' }
      - { series: 'tranca_disk_full{instance="n1"}', values: '0x20' }
      - { series: 'tranca_drained{instance="n1"}', values: '0x20' }
      - { series: 'tranca_defects_total{instance="n1"}', values: '0x20' }
      - { series: 'tranca_build_info{instance="n1",version="1"}', values: '1x20' }
      - { series: 'tranca_certificate_end_seconds{instance="n1"}', values: '99999999x20' }
      - { series: 'tranca_leader_changes_total{instance="n1"}', values: '1x20' }
      - { series: 'tranca_is_leader{instance="n1"}', values: '1x20' }
      - { series: 'tranca_address_held{instance="n1"}', values: '1x20' }
      - { series: 'up{instance="n2",job="tranca"}', values: '1x20' }
      - { series: 'tranca_hardlock_ready{instance="n2"}', values: '1x20' }
      - { series: 'tranca_hardlock_missing{instance="n2"}', values: '0x20' }
      - { series: 'tranca_votes{instance="n2"}', values: '1x20' }
      - { series: 'tranca_disk_full{instance="n2"}', values: '0x20' }
      - { series: 'tranca_drained{instance="n2"}', values: '0x20' }
      - { series: 'tranca_defects_total{instance="n2"}', values: '0x20' }
      - { series: 'tranca_build_info{instance="n2",version="1"}', values: '1x20' }
      - { series: 'tranca_certificate_end_seconds{instance="n2"}', values: '99999999x20' }
      - { series: 'tranca_leader_changes_total{instance="n2"}', values: '1x20' }
      - { series: 'tranca_is_leader{instance="n2"}', values: '0x20' }
      - { series: 'tranca_address_held{instance="n2"}', values: '0x20' }
      - { series: 'up{instance="n3",job="tranca"}', values: '1x20' }
      - { series: 'tranca_hardlock_ready{instance="n3"}', values: '0x20' }
      - { series: 'tranca_hardlock_missing{instance="n3"}', values: '0x20' }
      - { series: 'tranca_votes{instance="n3"}', values: '1x20' }
      - { series: 'tranca_disk_full{instance="n3"}', values: '0x20' }
      - { series: 'tranca_drained{instance="n3"}', values: '0x20' }
      - { series: 'tranca_defects_total{instance="n3"}', values: '0x20' }
      - { series: 'tranca_build_info{instance="n3",version="1"}', values: '1x20' }
      - { series: 'tranca_certificate_end_seconds{instance="n3"}', values: '99999999x20' }
      - { series: 'tranca_leader_changes_total{instance="n3"}', values: '1x20' }
      - { series: 'tranca_is_leader{instance="n3"}', values: '0x20' }
      - { series: 'tranca_address_held{instance="n3"}', values: '0x20' }
    alert_rule_test:
      - { eval_time: 15m, alertname: TrancaMemberDown }
      - { eval_time: 15m, alertname: TrancaNoMajority }
      - { eval_time: 15m, alertname: TrancaNoLeader }
      - { eval_time: 15m, alertname: TrancaAddressLost }
      - { eval_time: 15m, alertname: TrancaLeaderChanges }
      - { eval_time: 15m, alertname: TrancaSlow }
      - { eval_time: 15m, alertname: TrancaMemberBehind }
      - { eval_time: 15m, alertname: TrancaNoVote }
      - { eval_time: 15m, alertname: TrancaDrainForgotten }
      - { eval_time: 15m, alertname: TrancaPathDown }
      - { eval_time: 15m, alertname: TrancaClientsRelayed }
      - { eval_time: 15m, alertname: TrancaClockWrong }
      - { eval_time: 15m, alertname: TrancaDiskFull }
      - { eval_time: 15m, alertname: TrancaCertificateEnds }
      - { eval_time: 15m, alertname: TrancaBackupOld }
      - { eval_time: 15m, alertname: TrancaLicenseEnds }
      - { eval_time: 15m, alertname: TrancaSiteLeaseLate }
      - { eval_time: 15m, alertname: TrancaSiteNumbers }
      - { eval_time: 15m, alertname: TrancaLastHardlock }
      - { eval_time: 15m, alertname: TrancaNoHardlock }
      - { eval_time: 15m, alertname: TrancaNumbersInDoubt }
      - { eval_time: 15m, alertname: TrancaLockStuck }
      - { eval_time: 15m, alertname: TrancaVersionsDiffer }
      - { eval_time: 15m, alertname: TrancaDefect }
