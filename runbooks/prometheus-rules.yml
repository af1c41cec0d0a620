# Alerting rules for the metrics of an hourly `verify-snapshots --metrics FILE`.
# scheduled-backups.md says how to install them. The links are paths in your copy of etcd-ops.
groups:
  - name: etcd-ops
    rules:
      # Each code is an alert of its own, so that a lasting problem does not hide a new one.
      - alert: EtcdOpsCheckFails
        expr: max by (region, cluster, code) (etcd_ops_problems{severity="error"}) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.cluster }} in {{ $labels.region }} may not be recoverable: {{ $labels.code }}"
          runbook_url: runbooks/scheduled-backups.md#the-check-fails

      - alert: EtcdOpsPrecautionDue
        expr: max by (region, cluster, code) (etcd_ops_problems{severity="warning"}) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.cluster }} in {{ $labels.region }} needs a precaution: {{ $labels.code }}"
          runbook_url: runbooks/scheduled-backups.md#a-precaution-is-due

      # A check that ends with an AWS error leaves the file unchanged.
      - alert: EtcdOpsCheckDoesNotRun
        expr: >-
          time() - max by (region, cluster) (etcd_ops_verify_timestamp_seconds) > 2 * 3600
          or absent(etcd_ops_verify_timestamp_seconds)
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "verify-snapshots has stopped writing its metrics"
          runbook_url: runbooks/scheduled-backups.md#a-job-fails-or-does-not-run
