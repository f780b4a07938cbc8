<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds examples/target/overlay-node.jar, which holds the program and the examples. -->
<project default="jar">
  <target name="jar">
    <mkdir dir="examples/target" />
    <delete file="examples/target/overlay-node.jar" /> <!-- Ant reads an existing jar, and fails if it is truncated. -->
    <jar destfile="examples/target/overlay-node.jar" filesetmanifest="merge" modificationtime="${project.build.outputTimestamp}">
      <zipfileset src="cli/target/overlay-node.jar" />
      <fileset dir="examples/target/classes" includes="io/**" erroronmissingdir="false" />
    </jar>
  </target>
</project>
