# The only call of a CronJob's JVM is encrypted, and the job ends.
# Needs: programs control
{ service web web && server web 1; } | apply
await_rollout
await "the Service to lead to its pod" fetch web http://web:8080/
apply <<END
apiVersion: batch/v1
kind: CronJob
metadata: {name: report}
spec:
  schedule: "@yearly"
  suspend: true
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
$(SPEC='restartPolicy: Never' pod_template report 'exec run Client --once http://web:8080/' | indent 8)
END
kubectl create job report --from=cronjob/report >/dev/null
kubectl wait job/report --for=condition=Complete --timeout="${PATIENCE_SECONDS}s" >/dev/null
await "the job's log" has_logged report '^(ok|failed) '
has_logged report '^ok ' || fail "the job's call has $(logs report | grep ^failed)"
