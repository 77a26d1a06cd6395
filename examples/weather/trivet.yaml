# A weather site on three servers. Every key is described in docs/reference/estate-file.md.
estate: weather-watch

hosts:                          # Ceph needs at least three hosts with a spare disk each.
  kestrel: { ssh: root@203.0.113.11, address: 10.0.0.2, disks: [/dev/vdb] }
  merlin:  { ssh: root@203.0.113.12, address: 10.0.0.3, disks: [/dev/vdb] }
  osprey:  { ssh: root@203.0.113.13, address: 10.0.0.4, disks: [/dev/vdb] }

network:
  private: 10.0.0.0/24          # All traffic between the hosts uses this network.
  admin: [198.51.100.0/24]      # These external addresses may connect to SSH.
  service: 10.77.255.1          # Containers reach the database at this address on every host.

storage:
  engine: ceph                  # Keep three copies of every file, on the hosts' disks.
  keep_removed: 7d              # A removed volume can be restored for this long.

edge:
  acme: { email: ops@weather.example }           # Get HTTPS certificates. See docs/guides/https.md.
  routes:
    www.weather.example: { redirect: weather.example }

console: { name: console.weather.example }       # Serve the web console. See docs/guides/console.md.

database:
  engine: galera                # Replicate the databases to all three hosts, so that they survive a failure.
  databases:
    blog: { password: !secret blog-db, exactly_once: true }  # A failover never leaves a write in doubt.

watch:                          # Add a check to the built-in alerts. See docs/guides/alerts.md.
  - { name: readings, fresh: { volume: site/readings, path: readings }, within: 10m }

stacks:
  site:                         # The web site, a station that stores readings, and a feeder that sends them.
    compose: stacks/site.yaml
    routes:
      weather.example: web:80
      weather.example/api: { to: station:80, strip: true }   # See docs/guides/routes.md.
      station.weather.example: station:80
    update: auto
    env:
      BANNER: The weather on the roof
      STATION_KEY: !secret station-key
    volumes:
      pages: { quota: 1G, exclusive: false }    # Replicas on different hosts read this volume.
      readings: { quota: 256M, snapshots: { every: 1h, keep: 24 } }
  almanac:                      # A small application with one replica, which shows sunrise and sunset.
    compose: stacks/almanac.yaml
    routes:
      almanac.weather.example: app:80
    update: notify
  blog:                         # WordPress with two replicas. It uses a volume and the database.
    compose: stacks/blog.yaml
    routes:
      blog.weather.example: web:80
      # Only admin may open the installer, with a passkey. See docs/guides/login.md.
      blog.weather.example/wp-admin/install.php: { to: web:80, login: [admin] }
    env:
      DATABASE_PASSWORD: !secret blog-db
      ADMIN_PASSWORD: !secret blog-admin
    volumes:
      uploads: { quota: 2G, exclusive: false }
