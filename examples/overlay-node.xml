<?xml version="1.0" encoding="UTF-8"?>
<!-- Builds examples/target/overlay-node.jar, which holds the program and the examples. Scripts written for 0.1.0
     expect the program there. Both cli and examples run this file when they are packaged, so the jar is never older
     than either. -->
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
