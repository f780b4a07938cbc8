# For clusters without MutatingAdmissionPolicy: adds the agent to every container of each Deployment, StatefulSet, DaemonSet,
# ReplicaSet, Job and CronJob that itself has the label dunlin/encryption, with the value permissive or strict.
#
# It leaves no object of its own, so any number of kustomizations can use it in one namespace. The chart packaging/helm/dunlin
# installs the shared objects, with admission.enabled=false.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [settings.yaml]
transformers: [steps/select.yaml, steps/add.yaml, steps/finish.yaml]
