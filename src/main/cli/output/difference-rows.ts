import type { DifferenceWords } from '../../../shared/locales/difference.ts'
import { barText, type BarPair, type Headline, type Side } from '../../../shared/overview/difference/blocks.ts'
import { STATE_MARKS, STATE_STYLES } from './scenario-rows.ts'
import { displayWidth, fitName, pad, visible, type painter } from './terminal.ts'

/** The blocks with which a comparison opens, as lines of the terminal. */

type Paint = ReturnType<typeof painter>

const BAR_WIDTH = 40
const MAX_NAME = 48

export function headlineRows(headline: Headline, paint: Paint): string[] {
  const { pair, before, after, context, sentence, detail, notes } = headline
  const side = ({ mark, label, tone }: Side): string =>
    paint(STATE_STYLES[tone], `${mark} ${visible(label).toUpperCase()}`.trim())
  return [
    ` ${pair && `${pair}   `}${side(before)} → ${side(after)}   ${visible(context)}`.trimEnd(),
    `   ${paint('bold', visible(sentence))}`,
    ...(detail === '' ? [] : [`   ${visible(detail)}`]),
    ...notes.map((note) => `   ${paint('yellow', '▲')} ${visible(note)}`),
  ]
}

/** Three lines for each figure: its text, and the two bars. */
export function barRows(bars: readonly BarPair[], words: DifferenceWords, paint: Paint): string[] {
  const labels = [words('diff.before'), words('diff.after')]
  const width = Math.max(...labels.map(displayWidth))
  return bars.flatMap((bar) => {
    const { name, figure, tone, shares, limit, note } = bar
    const title = `${fitName(visible(name), MAX_NAME)}${figure && ` (${visible(figure)})`}`
    const remarks = [limit?.text ?? '', visible(note)].filter((text) => text !== '').join('; ')
    const mark = tone === 'plain' ? '·' : paint(STATE_STYLES[tone], STATE_MARKS[tone])
    return [
      `   ${mark} ${title}: ${barText(bar, words('diff.comma'))}${remarks && `   ${paint('dim', remarks)}`}`,
      ...shares.map((share, i) => {
        const drawn = '█'.repeat(Math.round(share * BAR_WIDTH)) || '▏'
        return `     ${paint('dim', pad(labels[i]!, width))} ${paint(i === 0 ? 'dim' : STATE_STYLES[tone], drawn)}`
      }),
    ]
  })
}
