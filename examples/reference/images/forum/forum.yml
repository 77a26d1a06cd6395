# The container definition from which Discourse's launcher builds the image. It is not a Compose file.
# The forum's name, database and passwords belong in stacks/forum/compose.yaml.
templates:
  - templates/web.template.yml
  - templates/web.ratelimited.template.yml

params:
  # A branch, tag or commit of Discourse. Never go back to a version that is older than the database.
  version: latest

# Leave out the plugin docker_manager. Its upgrades last only until the container is replaced.
hooks:
  after_code:
    - exec:
        cd: $home/plugins
        cmd:
          - git clone https://github.com/discourse/discourse-prometheus.git
