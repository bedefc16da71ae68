# promtool test rules clusters.test.yml: one cluster neither hides nor causes an alarm of another.
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: two healthy clusters in one job are silent
    interval: 1m
    input_series:
      - { series: 'up{job="tranca",instance="t1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tranca",instance="t1",cluster="test",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'tranca_address_held{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'up{job="tranca",instance="p1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tranca",instance="p1",cluster="prod",version="3"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="p1",cluster="prod"}', values: '1x10' }
      - { series: 'tranca_address_held{job="tranca",instance="p1",cluster="prod"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 5m, alertname: TrancaNoLeader }
      - { eval_time: 5m, alertname: TrancaAddressLost }
      - { eval_time: 5m, alertname: TrancaNoMajority }
      - { eval_time: 5m, alertname: TrancaClusterGone }
  - name: production has no leader and no address, in one job with a healthy cluster
    interval: 1m
    input_series:
      - { series: 'up{job="tranca",instance="t1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tranca",instance="t1",cluster="test",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'tranca_address_held{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'up{job="tranca",instance="p1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tranca",instance="p1",cluster="prod",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="p1",cluster="prod"}', values: '0x10' }
      - { series: 'tranca_address_held{job="tranca",instance="p1",cluster="prod"}', values: '1 0x9' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: tranca, cluster: prod }
            exp_annotations:
              summary: "No member leads: nobody gets locks, licenses or numbers."
              resumo: "Nenhum membro lidera: ninguém recebe bloqueios, licenças ou números."
      - eval_time: 5m
        alertname: TrancaAddressLost
        exp_alerts:
          - exp_labels: { severity: critical, job: tranca, cluster: prod }
            exp_annotations:
              summary: "The virtual address is not at exactly one machine. Run: tranca address status"
              resumo: "O endereço virtual não está em exatamente uma máquina. Execute: tranca address status"
  - name: two clusters with one name, in two jobs
    interval: 1m
    input_series:
      - { series: 'up{job="tests",instance="t1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tests",instance="t1",cluster="erp",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tests",instance="t1",cluster="erp"}', values: '1x10' }
      - { series: 'up{job="production",instance="p1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="production",instance="p1",cluster="erp",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="production",instance="p1",cluster="erp"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: production, cluster: erp }
            exp_annotations:
              summary: "No member leads: nobody gets locks, licenses or numbers."
              resumo: "Nenhum membro lidera: ninguém recebe bloqueios, licenças ou números."
  - name: all members of production have been down for two days
    interval: 5m
    input_series:
      - { series: 'up{job="tranca",instance="t1"}', values: '1x600' }
      - { series: 'tranca_build_info{job="tranca",instance="t1",cluster="test"}', values: '1x600' }
      - { series: 'up{job="tranca",instance="t2"}', values: '1x600' }
      - { series: 'tranca_build_info{job="tranca",instance="t2",cluster="test"}', values: '1x600' }
      - { series: 'up{job="tranca",instance="t3"}', values: '1x600' }
      - { series: 'tranca_build_info{job="tranca",instance="t3",cluster="test"}', values: '1x600' }
      - { series: 'up{job="tranca",instance="p1"}', values: '1 0x599' }
      - { series: 'tranca_build_info{job="tranca",instance="p1",cluster="prod"}', values: '1 stale' }
      - { series: 'up{job="tranca",instance="p2"}', values: '1 0x599' }
      - { series: 'tranca_build_info{job="tranca",instance="p2",cluster="prod"}', values: '1 stale' }
    alert_rule_test:
      - eval_time: 2d
        alertname: TrancaNoMajority
        exp_alerts:
          - exp_labels: { severity: critical, job: tranca, cluster: prod }
            exp_annotations:
              summary: "The majority of the members is gone: the cluster stands still."
              resumo: "A maioria dos membros sumiu: o cluster está parado."
  - name: production has never answered
    interval: 1m
    input_series:
      - { series: 'up{job="tranca",instance="t1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tranca",instance="t1",cluster="test",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'tranca_address_held{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'up{job="tranca-prod",instance="p1"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNoMajority
        exp_alerts:
          - exp_labels: { severity: critical, job: tranca-prod }
            exp_annotations:
              summary: "The majority of the members is gone: the cluster stands still."
              resumo: "A maioria dos membros sumiu: o cluster está parado."
  - name: production is no target any more
    interval: 1m
    input_series:
      - { series: 'up{job="tranca",instance="t1"}', values: '1x10' }
      - { series: 'tranca_build_info{job="tranca",instance="t1",cluster="test",version="2"}', values: '1x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'tranca_address_held{job="tranca",instance="t1",cluster="test"}', values: '1x10' }
      - { series: 'up{job="tranca",instance="p1"}', values: '1 stale' }
      - { series: 'tranca_build_info{job="tranca",instance="p1",cluster="prod",version="2"}', values: '1 stale' }
      - { series: 'tranca_is_leader{job="tranca",instance="p1",cluster="prod"}', values: '1 stale' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaClusterGone
        exp_alerts:
          - exp_labels: { severity: critical, job: tranca, cluster: prod }
            exp_annotations:
              summary: "Prometheus has lost all targets of this cluster: nothing watches it."
              resumo: "O Prometheus perdeu todos os alvos deste cluster: nada o observa."
  - name: only the leader of production reaches the address, and one follower of the tests does not
    interval: 1m
    input_series:
      - { series: 'tranca_is_leader{job="tranca",instance="p1",cluster="prod"}', values: '1x10' }
      - { series: 'tranca_probe_failing_seconds{job="tranca",instance="p1",cluster="prod",port="client"}', values: '0x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="p2",cluster="prod"}', values: '0x10' }
      - { series: 'tranca_probe_failing_seconds{job="tranca",instance="p2",cluster="prod",port="client"}', values: '60x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="t1",cluster="test"}', values: '0x10' }
      - { series: 'tranca_probe_failing_seconds{job="tranca",instance="t1",cluster="test",port="client"}', values: '60x10' }
      - { series: 'tranca_is_leader{job="tranca",instance="t2",cluster="test"}', values: '0x10' }
      - { series: 'tranca_probe_failing_seconds{job="tranca",instance="t2",cluster="test",port="client"}', values: '0x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TrancaNotServing
        exp_alerts:
          - exp_labels: { severity: critical, job: tranca, cluster: prod, port: client }
            exp_annotations:
              summary: "The members cannot do what an ERP does, at the client port. Run: tranca doctor"
              resumo: "Os membros não conseguem fazer o que um ERP faz, na porta client. Execute: tranca doctor"
