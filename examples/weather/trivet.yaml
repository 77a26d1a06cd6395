# Three servers that watch the weather. Every key is described in docs/reference/estate-file.md.
estate: weather-watch

hosts:                          # at least three, with disks: files with three copies
  kestrel: { ssh: root@203.0.113.11, address: 10.0.0.2, disks: [/dev/vdb] }
  merlin:  { ssh: root@203.0.113.12, address: 10.0.0.3, disks: [/dev/vdb] }
  osprey:  { ssh: root@203.0.113.13, address: 10.0.0.4, disks: [/dev/vdb] }

network:
  private: 10.0.0.0/24          # hosts talk to each other here, and only here
  admin: [198.51.100.0/24]      # outside addresses that may reach SSH
  service: 10.77.255.1          # an address that every host has on its loopback

storage:
  engine: ceph                  # three copies of every file, on the hosts' disks
  keep_removed: 7d              # so long a removed volume can be brought back

edge: { acme: { email: ops@weather.example } }   # certificates for the routes; or a tunnel: docs/guides/https.md
console: { name: console.weather.example }       # for the phone, by passkeys: docs/guides/console.md

database:
  engine: galera                # the same databases on all three hosts; any one can fail
  databases:
    blog: { password: !secret blog-db, exactly_once: true }  # no write of it is in doubt when a host dies

watch:                          # besides the alerts that every estate has: docs/guides/alerts.md
  - { name: readings, fresh: { volume: site/readings, path: readings }, within: 10m }

stacks:
  site:                         # the web site, the station that keeps the readings, the feeder that takes them
    compose: stacks/site.yaml
    routes:
      weather.example: web:80
      station.weather.example: station:80
    update: auto
    env:
      BANNER: The weather on the roof
      STATION_KEY: !secret station-key
    volumes:
      pages: { quota: 1G, exclusive: false }    # both replicas of the site read them, each on its host
      readings: { quota: 256M, snapshots: { every: 1h, keep: 24 } }
  almanac:                      # sunrise and sunset, a small app of one replica
    compose: stacks/almanac.yaml
    routes:
      almanac.weather.example: app:80
    update: notify
  blog:                         # WordPress in two replicas, its files on a volume, its posts in the database
    compose: stacks/blog.yaml
    routes:
      blog.weather.example: web:80
    env:
      DATABASE_PASSWORD: !secret blog-db
      ADMIN_PASSWORD: !secret blog-admin
    volumes:
      uploads: { quota: 2G, exclusive: false }
