# Makes the seeds' name follow a namePrefix or nameSuffix.
nameReference:
  - kind: Service
    fieldSpecs:
      - path: spec/template/metadata/annotations/dunlin\/join
