# Builds the site after each push to the default branch. Trivet deploys the new image by itself.
publish:
  image: docker:28
  services: ["docker:28-dind"]
  variables:
    DOCKER_TLS_CERTDIR: /certs
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  resource_group: publish
  script:
    - printenv CI_REGISTRY_PASSWORD | docker login --username "$CI_REGISTRY_USER" --password-stdin "$CI_REGISTRY"
    # The labels let `trivet update` link to the changes. The commit's tag keeps the image available for a rollback.
    - >-
      docker build --pull --tag "$CI_REGISTRY_IMAGE:latest" --tag "$CI_REGISTRY_IMAGE:$CI_COMMIT_SHORT_SHA"
      --label "org.opencontainers.image.source=$CI_PROJECT_URL"
      --label "org.opencontainers.image.revision=$CI_COMMIT_SHA" .
    - docker push --all-tags "$CI_REGISTRY_IMAGE"
    # TRIVET_HOOK is the URL from `trivet update hook`. Without it, Trivet finds the image within 15 minutes.
    - if [ -n "$TRIVET_HOOK" ]; then apk add --no-cache curl && curl -fsS -X POST "$TRIVET_HOOK"; fi
