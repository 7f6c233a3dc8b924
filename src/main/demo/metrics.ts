/** Adds up durations, like a Prometheus summary without quantiles. */
export class Timer {
  count = 0
  seconds = 0

  /** Records the time since `start`, and returns it in ms. */
  since(start: number): number {
    const ms = performance.now() - start
    this.count++
    this.seconds += ms / 1000
    return ms
  }
}

/** One metric in the text format of Prometheus. */
export function metric(name: string, value: number | Timer, labels = ''): string {
  return typeof value === 'number'
    ? `# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}\n${name}${labels} ${value}\n`
    : `# TYPE ${name} summary\n${name}_count${labels} ${value.count}\n${name}_sum${labels} ${value.seconds}\n`
}

export function processMetrics(): string {
  const { user, system } = process.cpuUsage()
  const { rss, heapUsed } = process.memoryUsage()
  return [
    metric('process_cpu_seconds_total', (user + system) / 1e6),
    metric('process_resident_memory_bytes', rss),
    metric('nodejs_heap_size_used_bytes', heapUsed),
  ].join('')
}
