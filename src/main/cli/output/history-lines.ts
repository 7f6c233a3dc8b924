import { percent } from '../../../shared/format.ts'
import { searchText } from '../../../shared/locales/capacity.ts'
import { overviewText } from '../../../shared/locales/overview.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import { listedLoadText } from '../../../shared/overview/listed-load.ts'
import { searchKind, type CapacityView } from '../../../shared/results/capacity.ts'
import { OUTCOME_MARKS } from '../../../shared/results/ending.ts'
import { headlineFailureRate } from '../../../shared/results/failed-requests.ts'
import type { Run } from '../../../shared/results/run.ts'
import { passedLoadText } from '../../../shared/results/views/capacity-levels.ts'
import { searchIdOf, type SearchEntry } from '../../../shared/results/views/history-entries.ts'
import { listedTimeText } from '../../../shared/results/views/listed-time.ts'
import { isOwnLoad, tagsWith, variantName, variantOf } from '../../../shared/task/load/load-variant.ts'
import { shortId } from '../input/stored.ts'
import { localTime } from './terminal.ts'

/** The lines of `stampede history`. */

const WIDTH = { load: 21, time: 12, errors: 6 }

export function runLine(run: Run): string {
  const { headline } = run
  const mark = run.ending === undefined ? '●' : OUTCOME_MARKS[run.ending.outcome].mark
  const figures =
    run.ending?.cause === 'not-stored'
      ? 'the result could not be stored'
      : headline === null
        ? run.status
        : [
            listedLoadText(run, wordsIn('en', overviewText)).padStart(WIDTH.load),
            listedTimeText(headline.time).padEnd(WIDTH.time),
            `err ${percent(headlineFailureRate(headline)).padStart(WIDTH.errors)}`,
          ].join('  ')
  return `${mark} ${shortId(run.id)}  ${localTime(run.startedAt)}  ${figures}  ${nameOf(run.taskName, run)}${notesOf(run)}`
}

/** @param view missing if the search is older than those that are kept, or is of another machine. */
export function searchLine({ id, taskName, levels, runs }: SearchEntry, view: CapacityView | undefined): string {
  const first = runs[0]!
  const mark = runs.some(({ endedAt }) => endedAt === null) ? '●' : '↗'
  const load = view === undefined ? '' : passedLoadText(view, wordsIn('en', searchText))
  const count = view?.holds.length ?? levels.length
  const kind = `${searchKind(view)}, ${count} level${count === 1 ? '' : 's'}`.padEnd(WIDTH.time + WIDTH.errors + 6)
  const time = localTime(view?.startedAt ?? first.startedAt)
  return `${mark} ${shortId(id)}  ${time}  ${load.padStart(WIDTH.load)}  ${kind}  ${nameOf(taskName, first)}`
}

function nameOf(name: string, { environment }: Run): string {
  return environment === undefined ? name : `${name} [${environment}]`
}

/** Formats the profile and factor, and what users can add afterwards: the baseline mark, the pin, tags and a note. */
function notesOf(run: Run): string {
  const { baseline, pinned, note = '', tags, spec } = run
  const marks = [
    isOwnLoad(variantOf(spec)) ? '' : `[${variantName(variantOf(spec)).text}]`,
    baseline === true ? '★' : '',
    pinned === true ? '⚑' : '',
    ...Object.entries(tagsWith(tags, {})).map(([name, value]) => (value === searchIdOf(run) ? '' : `${name}=${value}`)),
    note,
  ].filter((part) => part !== '')
  return marks.length === 0 ? '' : `  ${marks.join(' ').replace(/\p{Cc}/gu, ' ')}`
}
