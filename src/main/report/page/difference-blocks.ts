import type { DifferenceWords } from '../../../shared/locales/difference.ts'
import type { BarPair, Headline, Side } from '../../../shared/overview/difference/blocks.ts'
import { html, type Markup } from './markup.ts'

/** The blocks with which a comparison opens. Their document needs `difference.css`. */

const MOST_NOTES = 3

export function headlineBlock(headline: Headline, words: DifferenceWords): Markup {
  const { tone, pair, before, after, context, sentence, detail, notes } = headline
  const side = (one: Side): Markup =>
    html`<span class="${one.tone}">${one.mark !== '' && html`<span aria-hidden="true">${one.mark} </span>`}${one.label}</span>`
  const list = (texts: readonly string[]): Markup =>
    html`<ul class="warnings" aria-label="${words('run.warnings')}">${texts.map((text) => html`<li><span class="mark warn" aria-hidden="true">▲</span><span>${text}</span></li>`)}</ul>`
  const rest = notes.slice(MOST_NOTES)
  return html`<section class="headline ${tone}">
    <h2>${pair !== '' && html`<small class="pair-name">${pair}</small> `}${side(before)} <span class="arrow">→</span> ${side(after)} <small>${context}</small></h2>
    <p class="sentence">${sentence}</p>${detail !== '' && html`<p>${detail}</p>`}
    ${notes.length > 0 && list(notes.slice(0, MOST_NOTES))}
    ${rest.length > 0 && html`<details class="more"><summary>${words('result.more', { count: rest.length })}</summary>${list(rest)}</details>`}
  </section>`
}

export function barsBlock(bars: readonly BarPair[], words: DifferenceWords): Markup {
  const width = (share: number): string => `width:${(100 * share).toFixed(1)}%`
  const items = bars.map(
    ({ name, figure, before, after, amount, tone, shares, limit, note }) => html`<li>
      <p class="text"><b class="name" title="${name}">${name}</b> <small>${figure}</small> <span class="values">${before} → <b class="${tone}">${after}</b>${amount !== '' && html`${words('diff.comma')}<b class="${tone === 'plain' ? 'unrated' : tone}">${amount}</b>`}</span></p>
      <div class="tracks" aria-hidden="true"><small>${words('diff.before')}</small><i style="${width(shares[0])}"></i><small>${words('diff.after')}</small><i class="after ${tone}" style="${width(shares[1])}"></i>${limit !== undefined && html`<span style="${width(limit.share)}"><small class="${limit.share < 0.5 ? 'beyond' : ''}">${limit.text}</small></span>`}</div>
      ${note !== '' && html`<p class="foot"><small>${note}</small></p>`}
    </li>`,
  )
  return html`<ol class="bar-pairs">${items}</ol>`
}
