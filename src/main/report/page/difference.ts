import type { DifferenceWords } from '../../../shared/locales/difference.ts'
import type { Difference } from '../../../shared/overview/difference/difference.ts'
import type { ThresholdChange } from '../../../shared/overview/difference/thresholds.ts'
import { barsBlock, headlineBlock } from './difference-blocks.ts'
import { card, html, type Markup } from './markup.ts'

const MOST_THRESHOLDS = 5

/** The first screen of a comparison: the headline of each later run, then its figures and thresholds. */
export function differenceSections(differences: readonly Difference[], words: DifferenceWords): Markup {
  return html`<div id="first-screen">${differences.map(({ headline }) => headlineBlock(headline, words))}${differences.map((one, i) => cards(one, i, words))}</div>`
}

function cards(difference: Difference, place: number, words: DifferenceWords): Markup {
  const { headline, title, legend, bars, more, thresholds, lists } = difference
  const changes = [barsBlock(bars, words), more !== '' && html`<p class="note">${more}</p>`]
  const rest = thresholds.slice(MOST_THRESHOLDS)
  const limits = [
    thresholdTable(thresholds.slice(0, MOST_THRESHOLDS), words),
    rest.length > 0 &&
      html`<details class="more"><summary>${words('result.more', { count: rest.length })}</summary>${thresholdTable(rest, words)}</details>`,
  ]
  const named = lists.map(
    ({ key, label, text }) => html`<dt class="${key === 'newErrors' ? 'bad' : ''}">${label}</dt><dd>${text}</dd>`,
  )
  return html`<div class="difference">
    ${bars.length > 0 && card(`changes-${place}`, title, changes, [headline.pair, legend].filter(Boolean).join(' · '))}
    ${thresholds.length > 0 && card(`thresholds-${place}`, words('diff.thresholds'), limits, headline.pair)}
    ${named.length > 0 && html`<div class="card also"><dl>${named}</dl></div>`}
  </div>`
}

function thresholdTable(rows: readonly ThresholdChange[], words: DifferenceWords): Markup {
  return html`<table class="threshold-changes" aria-label="${words('diff.thresholds')}"><tbody>${rows.map(
    ({ label, before, after, mark, tone, stateText, note }) =>
      html`<tr><th scope="row"><span class="mark ${tone}" aria-hidden="true">${mark}</span>${label} <small><span class="${tone}">${stateText}</span>${note && ` · ${note}`}</small></th><td>${before} → <b class="${tone === 'ok' ? '' : tone}">${after}</b></td></tr>`,
  )}</tbody></table>`
}
