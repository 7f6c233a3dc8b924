import { msg } from '../../../shared/messages/en/cluster.ts'
import type { Message } from '../../../shared/messages/message.ts'
import type { ClusterView, Notice } from '../../../shared/contract/contract.ts'
import { elapsed } from '../../../shared/format.ts'
import type { RunView } from '../../../shared/results/run.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { SENDING_TASK } from '../../backend/task-store.ts'
import { terminalLanguage } from '../../config/language.ts'
import type { App } from '../app.ts'

type ClusterState = 'led' | 'masterless' | 'cut-off'

/** A master is reported as lost only after its lease has been missing for longer than this, ms. */
const MASTERLESS_AFTER_MS = 2000

/** Reports changes in the state of the cluster during a run: once when a problem begins, and once when it is over. */
export function clusterNotices(): (view: ClusterView) => Notice | null {
  let known: ClusterState = 'led'
  let reported = 0
  return (view) => {
    const now = stateOf(view)
    if (now === known) return null
    known = now
    return {
      id: `cluster-news-${(reported += 1)}`,
      level: now === 'led' ? 'info' : 'warn',
      sentence: stateText(now, view),
    }
  }
}

function stateOf({ connected, masterlessMs }: ClusterView): ClusterState {
  if (!connected) return 'cut-off'
  return masterlessMs !== null && masterlessMs > MASTERLESS_AFTER_MS ? 'masterless' : 'led'
}

function stateText(state: ClusterState, { address, workersStopInMs, master, formerMaster }: ClusterView): Message {
  if (state === 'cut-off')
    return msg('notice.cutOff', { address: address ?? 'Redis', time: elapsed(workersStopInMs ?? 0) })
  if (state === 'masterless')
    return formerMaster === null ? msg('notice.masterLost') : msg('notice.namedMasterLost', { name: formerMaster })
  return master === null ? msg('notice.reconnected') : msg('notice.recovered', { name: master.name })
}

/** Prints the progress while a large task is sent to Redis. That happens before there is a run to follow. */
export function printSending({ on }: Pick<App, 'on'>, lang: string | undefined): void {
  on('notice', ({ id, sentence }) => {
    if (id === SENDING_TASK) process.stderr.write(`${translate(terminalLanguage(lang), sentence)}\n`)
  })
}

/** If a start takes longer than this, a message names the nodes that it is waiting for, ms. */
const SLOW_START_MS = 3000
const MAX_NAMED = 5

/** If a run is slow to start, reports the nodes that it is waiting for. Reports again whenever that list changes. */
export function startNotices(report: (notice: Notice) => void): { update(view: RunView): void; close(): void } {
  let waitingFor: string[] = []
  let reported = ''
  const check = (): void => {
    const sentence = waitingFor.length === 0 ? null : waitingText(waitingFor)
    if (sentence !== null && sentence.text !== reported) report({ id: 'start-news', level: 'warn', sentence })
    reported = sentence?.text ?? ''
  }
  const timer = setInterval(check, SLOW_START_MS).unref()
  return {
    update({ run, pending }) {
      // The progress of files says more than names, and on one machine so does that of its users.
      const showsProgress = pending?.files !== undefined || (pending?.users !== undefined && pending.of === 1)
      waitingFor = run.status === 'starting' && pending?.order === 'start' && !showsProgress ? pending.waitingFor : []
      if (run.status !== 'starting') clearInterval(timer)
    },
    close: () => clearInterval(timer),
  }
}

function waitingText(names: readonly string[]): Message {
  const count = names.length - MAX_NAMED
  return msg('notice.waiting', {
    names: names.slice(0, MAX_NAMED).join(', '),
    more: count > 0 ? msg('value.more', { count }) : '',
  })
}
