# Terraform makes the servers, and writes trivet.yaml with their addresses and disks. Then: trivet init, trivet trust, trivet apply.
terraform {
  required_providers {
    hcloud = { source = "hetznercloud/hcloud" }
  }
}

variable "ssh_key" { description = "The name of your key in the project" }
variable "admin" { description = "Your own public address" }

locals {
  hosts = { kestrel = "10.0.0.2", merlin = "10.0.0.3", osprey = "10.0.0.4" }
}

resource "hcloud_network" "private" {
  name     = "private"
  ip_range = "10.0.0.0/24"
}

resource "hcloud_network_subnet" "private" {
  network_id   = hcloud_network.private.id
  type         = "cloud"
  network_zone = "eu-central"
  ip_range     = hcloud_network.private.ip_range
}

# Without it, two hosts may share a physical machine and fail together.
resource "hcloud_placement_group" "spread" {
  name = "spread"
  type = "spread"
}

resource "hcloud_server" "host" {
  for_each    = local.hosts
  name        = each.key
  server_type = "cx43"
  location    = "fsn1"
  image       = "debian-13"
  ssh_keys    = [var.ssh_key]
  user_data   = "#cloud-config\nmanage_etc_hosts: false\n"

  placement_group_id = hcloud_placement_group.spread.id
  delete_protection  = true
  rebuild_protection = true

  # Another key would destroy the server.
  lifecycle {
    prevent_destroy = true
    ignore_changes  = [ssh_keys, user_data, image]
  }
}

resource "hcloud_server_network" "host" {
  for_each  = local.hosts
  server_id = hcloud_server.host[each.key].id
  subnet_id = hcloud_network_subnet.private.id
  ip        = each.value
}

resource "hcloud_volume" "disk" {
  for_each  = local.hosts
  name      = each.key
  size      = 100
  server_id = hcloud_server.host[each.key].id

  delete_protection = true
  lifecycle {
    prevent_destroy = true
  }
}

resource "local_file" "estate" {
  filename = "trivet.yaml"
  content = templatefile("trivet.yaml.tftpl", {
    admin = var.admin
    hosts = { for name, address in local.hosts : name => {
      ssh     = "root@${hcloud_server.host[name].ipv4_address}"
      address = address
      disks   = [hcloud_volume.disk[name].linux_device]
    } }
  })
}
