# Alarms for Prometheus. In prometheus.yml:
#
#   rule_files: [/usr/share/doc/tranca/prometheus/alerts.yml]
#   scrape_configs:
#     - job_name: tranca
#       scheme: https
#       tls_config: { ca_file: ca.crt, cert_file: monitor.crt, key_file: monitor.key }
#       static_configs: [{ targets: ['10.0.0.1:5755', '10.0.0.2:5755', '10.0.0.3:5755'] }]
#
# Each job and label `cluster` is one cluster. Members set this label to their cluster's name. Clusters with the same name
# need a job each, or `labels: { cluster: NAME }` beside their targets. Begin each job's name with
# "tranca": then a member is also missed if it has never answered.
groups:
  - name: tranca
    rules:
      # Prometheus' own `up` has no label `cluster`, so the last one of each member is remembered.
      - record: tranca:member_seen_seconds
        expr: >
          topk by (job, instance) (1, max by (job, instance, cluster) (
            timestamp(tranca_build_info) or last_over_time(tranca:member_seen_seconds[1d])
          )) and on (job, instance) up
      - record: tranca:member_up
        expr: >
          up * on (job, instance) group_left (cluster) group by (job, instance, cluster) (tranca:member_seen_seconds)
          or on (job, instance) up{job=~"tranca.*"}
      # Jobs with a leader that knows all their members, of which only some have the label, until each
      # member has answered once. Their two parts are not two clusters.
      - record: tranca:partly_named
        expr: >
          count by (job) (tranca:member_up) == count by (job) (tranca_member_lag_entries)
          and on (job) tranca:member_up{cluster=""} and on (job) tranca:member_up{cluster!=""}
      # A member that is cut off reports 2 while the others serve, so the smallest value counts.
      - alert: TrancaServiceStopped
        expr: min by (job, cluster, service) (tranca_service_stopped) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The service {{ $labels.service }} is stopped, for some or for all: run tranca doctor."
          resumo: "O serviço {{ $labels.service }} parou, para alguns ou para todos: execute tranca doctor."
      # All that tranca doctor finds. The last minute counts, so that a change of the leader ends no alert.
      - alert: TrancaFinding
        expr: max by (job, cluster, code, severity) (max_over_time(tranca_findings{severity=~"bad|warn"}[1m])) > 0
        for: 2m
        labels: { severity: '{{ if eq $labels.severity "bad" }}critical{{ else }}warning{{ end }}' }
        annotations:
          summary: "The cluster has the finding {{ $labels.code }}: run tranca doctor."
          resumo: "O cluster tem o problema {{ $labels.code }}: execute tranca doctor."
      - alert: TrancaMemberDown
        expr: tranca:member_up == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not answer: repair it today."
          resumo: "{{ $labels.instance }} não responde: conserte hoje."
      - alert: TrancaNoMajority
        expr: avg by (job, cluster) (tranca:member_up) <= 0.5 unless on (job) tranca:partly_named
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The majority of the members is gone: the cluster stands still."
          resumo: "A maioria dos membros sumiu: o cluster está parado."
      - alert: TrancaClusterGone
        expr: >
          group by (job, cluster) (last_over_time(tranca:member_up{cluster!=""}[1h]) unless on (job, instance) up)
          unless on (job, cluster) tranca:member_up
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus has lost all targets of this cluster: nothing watches it."
          resumo: "O Prometheus perdeu todos os alvos deste cluster: nada o observa."
      - alert: TrancaNoLeader
        expr: sum by (job, cluster) (tranca_is_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "No member leads: nobody gets locks, licenses or numbers."
          resumo: "Nenhum membro lidera: ninguém recebe bloqueios, licenças ou números."
      - alert: TrancaAddressLost
        expr: >
          sum by (job, cluster) (tranca_address_held) != 1
          and sum by (job, cluster) (max_over_time(tranca_address_held[1d])) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The virtual address is not at exactly one machine. Run: tranca address status"
          resumo: "O endereço virtual não está em exatamente uma máquina. Execute: tranca address status"
      - alert: TrancaNotServing
        # The leader may reach its own address when nobody else does, so it counts only if it is alone.
        expr: >
          (min by (job, cluster, port) (tranca_probe_failing_seconds unless on (job, instance) tranca_is_leader == 1)
          or min by (job, cluster, port) (tranca_probe_failing_seconds)) > 20
        labels: { severity: critical }
        annotations:
          summary: "The members cannot do what an ERP does, at the {{ $labels.port }} port. Run: tranca doctor"
          resumo: "Os membros não conseguem fazer o que um ERP faz, na porta {{ $labels.port }}. Execute: tranca doctor"
      - alert: TrancaLeaderChanges
        expr: max by (job, cluster) (increase(tranca_leader_changes_total[10m])) > 3
        labels: { severity: warning }
        annotations:
          summary: "The leader changed more than three times in ten minutes: look at network, disks and load."
          resumo: "O líder mudou mais de três vezes em dez minutos: veja a rede, os discos e a carga."
      - alert: TrancaSlow
        expr: histogram_quantile(0.99, sum by (job, cluster, le) (rate(tranca_commit_seconds_bucket[5m]))) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "One request in a hundred takes more than 0.1 s: look at the disks of the members."
          resumo: "Um pedido em cem leva mais de 0,1 s: veja os discos dos membros."
      - alert: TrancaMemberBehind
        expr: tranca_member_lag_entries > 10000
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.member }} is far behind: look at its disk and network."
          resumo: "{{ $labels.member }} está muito atrasado: veja o disco e a rede dele."
      - alert: TrancaNoVote
        expr: tranca_votes == 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not vote. Run: tranca health"
          resumo: "{{ $labels.instance }} não vota. Execute: tranca health"
      - alert: TrancaDrainForgotten
        expr: tranca_drained == 1
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is still drained. If the maintenance is over: tranca undrain"
          resumo: "{{ $labels.instance }} ainda está drenado. Se a manutenção terminou: tranca undrain"
      - alert: TrancaPathDown
        expr: tranca_path_up == 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The path to {{ $labels.member }} over {{ $labels.address }} is out: look at cable and switch."
          resumo: "O caminho até {{ $labels.member }} por {{ $labels.address }} caiu: veja o cabo e o switch."
      - alert: TrancaClientsRelayed
        expr: tranca_relayed_connections > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Clients reach {{ $labels.instance }}, but not the leader: look at the network between them."
          resumo: "Clientes alcançam {{ $labels.instance }}, mas não o líder: veja a rede entre eles."
      - alert: TrancaClockWrong
        expr: abs(tranca_clock_offset_seconds) > 5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The clocks of {{ $labels.member }} and {{ $labels.instance }} differ: look at NTP."
          resumo: "Os relógios de {{ $labels.member }} e {{ $labels.instance }} diferem: veja o NTP."
      - alert: TrancaDiskFull
        expr: tranca_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full: free at least 200 MB."
          resumo: "O disco de {{ $labels.instance }} está cheio: libere pelo menos 200 MB."
      - alert: TrancaCertificateEnds
        expr: tranca_certificate_end_seconds - time() < 30 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "A certificate of {{ $labels.instance }} ends in less than 30 days. Run: tranca cert renew"
          resumo: "Um certificado de {{ $labels.instance }} vence em menos de 30 dias. Execute: tranca cert renew"
      - alert: TrancaBackupOld
        expr: time() - max by (job, cluster) (tranca_backup_last_success_seconds) > 2 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "There is no backup of the last two days: look at the logs of the members."
          resumo: "Não há backup dos últimos dois dias: veja os logs dos membros."
      - alert: TrancaLicenseEnds
        expr: (max by (job, cluster) (tranca_license_end_seconds) > 0) - time() < 15 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The license key ends in less than 15 days: ask your supplier for the next one."
          resumo: "A chave de licença vence em menos de 15 dias: peça a próxima ao fornecedor."
      - alert: TrancaSiteLeaseLate
        expr: max by (job, cluster) (tranca_site_leases_late) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A site has not renewed its lease: run tranca doctor."
          resumo: "Uma filial não renovou a cessão: execute tranca doctor."
      - alert: TrancaSiteNumbers
        expr: max by (job, cluster) (tranca_site_number_conflicts) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "A site and its center may issue the same numbers: run tranca doctor."
          resumo: "Uma filial e o centro podem emitir os mesmos números: execute tranca doctor."
      - alert: TrancaLastHardlock
        # Where the license key asks for no hardlock, it is 0.
        expr: >
          sum by (job, cluster) (tranca_hardlock_ready) == 1 and count by (job, cluster) (tranca_hardlock_ready) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Only one member has a hardlock that works: if it fails, nobody gets a new license. Run: tranca hardlock status"
          resumo: "Só um membro tem um hardlock que funciona: se ele falhar, ninguém recebe uma licença nova. Execute: tranca hardlock status"
      - alert: TrancaNoHardlock
        expr: max by (job, cluster) (tranca_hardlock_missing) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No member has a hardlock that works: nobody gets a new license, and soon nothing else. Plug one in."
          resumo: "Nenhum membro tem um hardlock que funciona: ninguém recebe uma licença nova, e logo mais nada. Conecte um."
      - alert: TrancaNumbersInDoubt
        expr: max by (job, cluster) (tranca_numbers_in_doubt_oldest_seconds) > 3600
        labels: { severity: warning }
        annotations:
          summary: "A number has been in doubt for an hour. Run: tranca sequence reconcile --settle"
          resumo: "Um número está em dúvida há uma hora. Execute: tranca sequence reconcile --settle"
      - alert: TrancaLockStuck
        expr: max by (job, cluster) (tranca_locks_stuck) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The holder of a lock has kept others out for a long time. To see who, run: tranca doctor"
          resumo: "Uma trava está presa e bloqueia outros pedidos. Para ver com quem ela está, execute: tranca doctor"
      - alert: TrancaVersionsDiffer
        expr: >
          count by (job, cluster) (count by (job, cluster, version) (tranca_build_info)) > 1
          or (count by (job) (count by (job, version) (tranca_build_info)) > 1 and tranca:partly_named)
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "Members run different versions: finish the upgrade."
          resumo: "Os membros rodam versões diferentes: termine a atualização."
      - alert: TrancaDefect
        expr: increase(tranca_defects_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} met a defect of the program: send its log to your supplier."
          resumo: "{{ $labels.instance }} encontrou um defeito do programa: envie o log ao fornecedor."
