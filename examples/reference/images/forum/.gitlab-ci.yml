# Builds the current Discourse, and tags it with the pipeline's number. The build needs no database.
publish:
  image: docker:28
  services: ["docker:28-dind"]
  variables:
    DOCKER_TLS_CERTDIR: /certs
    IMAGE: $CI_REGISTRY_IMAGE:$CI_PIPELINE_IID
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  script:
    # The `launcher` script in discourse_docker cannot build without a database, but this Go version can.
    - apk add --no-cache git go
    - GOBIN=/usr/local/bin go install github.com/discourse/launcher/v2@v2.3.4
    - git clone --depth 1 https://github.com/discourse/discourse_docker.git
    - cp forum.yml discourse_docker/containers/
    - cd discourse_docker
    - /usr/local/bin/launcher build --tag "$IMAGE" forum
    - printenv CI_REGISTRY_PASSWORD | docker login --username "$CI_REGISTRY_USER" --password-stdin "$CI_REGISTRY"
    - docker push "$IMAGE"
