import { byLabel, type Exporter } from './exporter.ts'
import { count, first, gauge, highest, limit, rate, ratio, sumOfFormulas, usedShare } from './formulas.ts'
import { JOINED_LIMITS } from './pod-limits.ts'
import type { Labels } from './raw-series.ts'

const nodeCpu = usedShare(rate('node_cpu_seconds_total{mode=~"idle|iowait"}'), rate('node_cpu_seconds_total'))

// The modes `interrupt` and `dpc` are part of `privileged`.
const windowsCpu = usedShare(
  rate('windows_cpu_time_total{mode="idle"}'),
  rate('windows_cpu_time_total{mode=~"idle|user|privileged"}'),
)

/** Leaves out the cgroups that are no containers, and the totals and pause containers of pods. */
function containerOf(labels: Labels): string | undefined {
  const pod = labels.container_label_io_kubernetes_pod_name || labels.pod
  const container = labels.container_label_io_kubernetes_container_name || labels.container
  if (!pod) return labels.name || undefined
  return container && container !== 'POD' ? `${pod}/${container}` : undefined
}

export const HOSTS: Exporter[] = [
  {
    name: 'node_exporter',
    source: 'prometheus/node_exporter 1.5.0',
    kind: 'exporter',
    signals: {
      'host.cpu': nodeCpu,
      'host.busiest_core': highest('cpu', nodeCpu),
      'host.memory': usedShare(gauge('node_memory_MemAvailable_bytes'), gauge('node_memory_MemTotal_bytes')),
      'host.disk': highest('device', rate('node_disk_io_time_seconds_total')),
      // A sum would count the traffic of bridges and bonds twice.
      'host.network': highest(
        'device',
        sumOfFormulas(
          rate('node_network_receive_bytes_total{device!~"lo|lo0"}'),
          rate('node_network_transmit_bytes_total{device!~"lo|lo0"}'),
        ),
      ),
      'host.cores': count('node_cpu_seconds_total{mode="idle"}'),
      'host.steal': ratio(rate('node_cpu_seconds_total{mode="steal"}'), rate('node_cpu_seconds_total')),
      'host.swapping': sumOfFormulas(rate('node_vmstat_pswpin'), rate('node_vmstat_pswpout')),
      'host.listen_drops': rate('node_netstat_TcpExt_ListenDrops'),
    },
  },
  {
    name: 'windows_exporter',
    source: 'prometheus-community/windows_exporter 0.25.1 and 0.31.3',
    kind: 'exporter',
    signals: {
      'host.cpu': windowsCpu,
      'host.busiest_core': highest('core', windowsCpu),
      'host.memory': usedShare(
        first(gauge('windows_memory_physical_free_bytes'), gauge('windows_os_physical_memory_free_bytes')),
        first(gauge('windows_memory_physical_total_bytes'), gauge('windows_cs_physical_memory_bytes')),
      ),
      'host.disk': highest(
        'volume',
        usedShare(rate('windows_logical_disk_idle_seconds_total'), count('windows_logical_disk_idle_seconds_total')),
      ),
      'host.network': highest('nic', rate('windows_net_bytes_total')),
      'host.cores': count('windows_cpu_time_total{mode="idle"}'),
    },
  },
  {
    name: 'cAdvisor',
    source: 'google/cadvisor 0.60.5',
    kind: 'exporter',
    subject: containerOf,
    // After a restart, the old container is reported for a while beside the new one, with another `id`.
    signals: {
      'process.cpu': rate('container_cpu_usage_seconds_total'),
      'process.cpu_limit': first(
        highest('id', ratio(limit('container_spec_cpu_quota'), gauge('container_spec_cpu_period'))),
        limit(`${JOINED_LIMITS}{resource="cpu"}`),
      ),
      'process.throttled': ratio(
        rate('container_cpu_cfs_throttled_periods_total'),
        rate('container_cpu_cfs_periods_total'),
      ),
      'process.memory': highest('id', gauge('container_memory_working_set_bytes')),
      'process.memory_limit': first(
        highest('id', limit('container_spec_memory_limit_bytes')),
        limit(`${JOINED_LIMITS}{resource="memory"}`),
      ),
      'process.files': highest('id', gauge('container_file_descriptors')),
    },
  },
  {
    name: 'process-exporter',
    source: 'ncabatoff/process-exporter 0.7.10',
    kind: 'exporter',
    subject: byLabel('groupname'),
    signals: {
      'process.cpu': rate('namedprocess_namegroup_cpu_seconds_total'),
      'process.memory': gauge('namedprocess_namegroup_memory_bytes{memtype="resident"}'),
      'process.files': gauge('namedprocess_namegroup_open_filedesc'),
      'process.threads': gauge('namedprocess_namegroup_num_threads'),
    },
  },
]
