import { watch } from 'vue'
import { withNames } from '../../../../shared/task/monitors/monitor-names.ts'
import type { SeriesParts } from '../checks/series-row.ts'
import type { NamedForm } from './name-lists.ts'
import type { MonitorForm } from '../monitors/monitor-form.ts'

/** Renames monitors in their thresholds. A monitor without a name is named after its URL, so that renames it too. */
export function followMonitorNames(form: Pick<NamedForm, 'monitors' | 'thresholds'>): void {
  // A name that is being typed can be that of another monitor for a moment, so each threshold remembers its monitor.
  const owners = new WeakMap<SeriesParts, { monitor: MonitorForm | undefined; name: string }>()

  function rename(names: Map<MonitorForm, string>, former: Map<MonitorForm, string>): void {
    const hasOthers = names.size !== former.size || [...names.keys()].some((monitor) => !former.has(monitor))
    for (const parts of form.thresholds.flatMap(({ monitored }) => monitored ?? [])) {
      const known = owners.get(parts)
      const monitor =
        known?.name === parts.monitor ? known.monitor : [...former].find(([, name]) => name === parts.monitor)?.[0]
      parts.monitor = (monitor && names.get(monitor)) ?? parts.monitor
      if (hasOthers) owners.delete(parts)
      else owners.set(parts, { monitor, name: parts.monitor })
    }
  }

  // At once, so that Undo sees one edit.
  watch(() => monitorNames(form.monitors), rename, { flush: 'sync' })
}

function monitorNames(monitors: readonly MonitorForm[]): Map<MonitorForm, string> {
  const all = monitors.map((monitor) => ({ monitor, url: monitor.url, name: monitor.name.trim() || undefined }))
  return new Map(withNames(all).map(({ monitor, name }) => [monitor, name]))
}
