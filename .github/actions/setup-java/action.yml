name: Set up Java
description: Installs the JDK and Maven that the build requires, and sets JAVA_HOME and MAVEN_HOME.

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: 25
    - name: Install Maven
      shell: bash
      env:
        MAVEN_VERSION: 3.10.3
      run: |
        cd "$RUNNER_TEMP"
        name=apache-maven-$MAVEN_VERSION
        url=https://archive.apache.org/dist/maven/maven-3/$MAVEN_VERSION/binaries/$name-bin.tar.gz
        curl -fsS -o maven.tar.gz "$url"
        echo "$(curl -fsS "$url.sha512" | cut -d ' ' -f 1)  maven.tar.gz" | shasum -a 512 -c
        tar -xzf maven.tar.gz
        echo "MAVEN_HOME=$PWD/$name" >>"$GITHUB_ENV"
        echo "$PWD/$name/bin" >>"$GITHUB_PATH"
