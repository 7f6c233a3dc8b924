import type { Language } from '../../../shared/messages/message.ts'
import type { ClusterView, Notice } from '../../../shared/contract/contract.ts'
import { elapsed } from '../../../shared/format.ts'
import type { RunView } from '../../../shared/results/run.ts'

type ClusterState = 'led' | 'masterless' | 'cut-off'

/** A master is reported as lost only after its lease has been missing for longer than this, ms. */
const MASTERLESS_AFTER_MS = 2000

/** Reports changes in the state of the cluster during a run: once when a problem begins, and once when it is over. */
export function clusterNotices(language: Language): (view: ClusterView) => Notice | null {
  let known: ClusterState = 'led'
  let reported = 0
  return (view) => {
    const now = stateOf(view)
    if (now === known) return null
    known = now
    return {
      id: `cluster-news-${(reported += 1)}`,
      level: now === 'led' ? 'info' : 'warn',
      sentence: { key: 'notice.text', params: { text: stateText(now, view, language) } },
    }
  }
}

function stateOf({ connected, masterlessMs }: ClusterView): ClusterState {
  if (!connected) return 'cut-off'
  return masterlessMs !== null && masterlessMs > MASTERLESS_AFTER_MS ? 'masterless' : 'led'
}

function stateText(
  now: ClusterState,
  { address, workersStopInMs, master, formerMaster }: ClusterView,
  language: Language,
): string {
  const english = language === 'en'
  switch (now) {
    case 'cut-off': {
      const left = elapsed(workersStopInMs ?? 0)
      return english
        ? `${address ?? 'Redis'} does not respond. Workers that cannot reach it either stop sending in ${left}.`
        : `${address ?? 'Redis'} 无应答。同样得不到应答的工作节点将在 ${left} 后自行停止。`
    }
    case 'masterless':
      return english
        ? `The master${formerMaster === null ? '' : ` ${formerMaster}`} does not respond. The load continues while a new master is elected.`
        : `${formerMaster ?? '主节点'} 已失联，正在选举。负载继续。`
    case 'led':
      return english
        ? `The cluster works again. Its master is ${master?.name ?? 'not elected yet'}.`
        : `集群已恢复，主节点：${master?.name ?? '尚无'}。`
    default:
      return now satisfies never
  }
}

/** A start is explained if it takes longer than this, ms. */
const SLOW_START_MS = 3000
const MAX_NAMED = 5

/** Names the nodes that a run is waiting for if its start takes long, and again when they change. */
export function startNotices(
  language: Language,
  report: (notice: Notice) => void,
): { update(view: RunView): void; close(): void } {
  let waitingFor: string[] = []
  let reported = ''
  const check = (): void => {
    const text = waitingFor.length === 0 ? '' : waitingText(waitingFor, language)
    if (text !== reported && text !== '')
      report({ id: 'start-news', level: 'warn', sentence: { key: 'notice.text', params: { text } } })
    reported = text
  }
  const timer = setInterval(check, SLOW_START_MS).unref()
  return {
    update({ run, pending }) {
      waitingFor = run.status === 'starting' && pending?.order === 'start' ? pending.waitingFor : []
      if (run.status !== 'starting') clearInterval(timer)
    },
    close: () => clearInterval(timer),
  }
}

function waitingText(names: readonly string[], language: Language): string {
  const more = names.length - MAX_NAMED
  const shown = names.slice(0, MAX_NAMED).join(', ')
  if (language === 'en') return `Waiting until these nodes are ready: ${shown}${more > 0 ? ` and ${more} more` : ''}.`
  return `正在等待 ${shown}${more > 0 ? ` 等 ${names.length} 个节点` : ''} 就绪。`
}
