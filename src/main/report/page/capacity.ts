import { searchChange, type SearchComparison } from '../../../shared/overview/difference/search-change.ts'
import { capacityCurve, type CurvePanel } from '../../../shared/charts/capacity-curve.ts'
import { searchText } from '../../../shared/locales/capacity.ts'
import { differenceWords } from '../../../shared/overview/difference/wording.ts'
import { translate } from '../../../shared/locales/translate.ts'
import { wordsIn } from '../../../shared/locales/words.ts'
import type { Language } from '../../../shared/messages/message.ts'
import type { CapacityView } from '../../../shared/results/capacity.ts'
import {
  answerNotes,
  answerTone,
  levelFigures,
  levelMark,
  levelName,
  levelReason,
  searchTitle,
  sortedLevels,
} from '../../../shared/results/views/capacity-levels.ts'
import { figureTable } from '../../../shared/results/views/level-figures.ts'
import { limitTables } from '../../../shared/results/views/limit-tables.ts'
import { maskUrl } from '../../../shared/task/masking.ts'
import { barsBlock, headlineBlock } from './difference-blocks.ts'
import { languages } from './languages.ts'
import { card, html, table, type Markup } from './markup.ts'
import { moment, reportWords } from './view.ts'

export interface Origin {
  version: string
  madeAt: number
  zone: string
}

/** Renders a search: the answer, then curve, findings, levels, and the steps and monitors at the limit. */
export function capacityPage(view: CapacityView, language: Language, origin: Origin): { title: string; body: string } {
  const [words, common] = [wordsIn(language, searchText), reportWords(language)]
  const title = searchTitle(view, words)
  const { servers = [] } = view.preparation ?? {}
  const facts = [
    view.environment ?? [],
    servers.length > 0 ? servers : maskUrl(view.target),
    moment(view.startedAt, origin.zone),
  ]
  const notes = answerNotes(view, language).map(
    (note) => html`<li><span class="warn" aria-hidden="true">▲</span> ${note}</li>`,
  )
  const findings = (view.diagnosis?.findings ?? []).map(
    ({ sentence, text }) => html`<li>${translate(language, sentence, text)}</li>`,
  )
  const body = html`<main lang="${language}">
    ${languages(language, common)}
    <header><h1>${title}</h1><p class="meta">${facts.flat().map((fact) => html`<span>${fact}</span>`)}</p></header>
    <section class="verdict answer ${answerTone(view)}" aria-labelledby="verdict"><h2 id="verdict">${translate(language, view.sentence)}</h2>
      ${(view.visits ?? []).map((visit) => html`<p>${translate(language, visit)}</p>`)}
      <p>${words('capacity.judgedBy', { thresholds: view.thresholds.join(', ') })}</p>
      ${notes.length > 0 && html`<ul class="warnings">${notes}</ul>`}</section>
    <div class="pair">${capacityCurve(view, words).map((panel, i) => card(`curve-${i}`, panel.name, plot(panel)))}</div>
    ${findings.length > 0 && card('findings', common('findings.title'), html`<ol class="findings">${findings}</ol>`)}
    ${view.holds.length > 0 && view.levels === undefined && levels(view, language)}
    ${figures(view, language)}
    ${limitTables(view, language).map((one) => card(one.id, one.title, table(one.title, one.heads, one.rows)))}
    ${madeBy(origin, language)}
  </main>`
  return { title, body: body.text }
}

/** How the limit has changed, then the levels of both searches. */
export function searchComparisonPage(
  comparison: SearchComparison,
  language: Language,
  origin: Origin,
): { title: string; body: string } {
  const words = wordsIn(language, searchText)
  const common = differenceWords(language)
  const { headline, bars, sides } = searchChange(comparison, language)
  const title = words('searches.title')
  const limits = sides.map(
    ({ name, answer, about, startedAt }) =>
      html`<dt>${name}</dt><dd>${answer}<br><small>${moment(startedAt, origin.zone)} · ${about}</small></dd>`,
  )
  const body = html`<main lang="${language}">
    ${languages(language, reportWords(language))}
    <header><h1>${title}</h1><p class="meta"><span>${comparison.after.taskName}</span></p></header>
    ${headlineBlock(headline, common)}
    ${bars.length > 0 && card('held', words('capacity.search'), barsBlock(bars, common))}
    <div class="also">${card('limits', words('searches.limits'), html`<dl>${limits}</dl>`)}</div>
    ${(['before', 'after'] as const).map((side) => levels(comparison[side], language, side))}
    ${madeBy(origin, language)}
  </main>`
  return { title, body: body.text }
}

function madeBy({ version, madeAt, zone }: Origin, language: Language): Markup {
  const common = reportWords(language)
  return html`<p class="note">Stampede ${version}, ${common('report.made', { time: moment(madeAt, zone) })}. ${common('report.zone', { zone })}</p>`
}

function plot({ name, viewBox, paths, labels, marks }: CurvePanel): Markup {
  return html`<svg viewBox="${viewBox}" role="img" aria-label="${name}">
    ${paths.map(({ kind, d }) => html`<path class="${kind}" d="${d}"/>`)}
    ${labels.map(({ kind, x, y, anchor, text }) => html`<text class="${kind}" x="${x}" y="${y}" text-anchor="${anchor}">${text}</text>`)}
    ${marks.map(({ tone, d, title }) => html`<path class="level ${tone}" d="${d}"><title>${title}</title></path>`)}</svg>`
}

function figures(view: CapacityView, language: Language): Markup | null {
  const shown = figureTable(view, language)
  if (shown === null) return null
  const { title, heads, rows, notes } = shown
  const cells = rows.map((row) =>
    row.map(({ text, mark }) =>
      mark === undefined ? text : html`<span class="${mark.tone}">${mark.sign}</span> ${text}`,
    ),
  )
  return card('figures', title, [table(title, heads, cells), ...notes.map((note) => html`<p class="note">${note}</p>`)])
}

function levels(view: CapacityView, language: Language, side?: 'before' | 'after'): Markup {
  const words = wordsIn(language, searchText)
  const columns = levelFigures(view, words)
  const heads = [
    words('capacity.load'),
    words('capacity.outcome'),
    ...columns.map(({ name }) => name),
    words('capacity.why'),
  ]
  const rows = sortedLevels(view).map((hold) => {
    const { shape, tone, key } = levelMark(view, hold)
    return [
      levelName(view, hold.rate, words),
      html`<span class="${tone}" aria-hidden="true">${shape}</span> ${words(key)}`,
      ...columns.map(({ text, valueAt }) => text(valueAt(hold))),
      levelReason(hold, language),
    ]
  })
  const title = [...(side === undefined ? [] : [words(`searches.${side}`)]), words('capacity.holds')].join(' · ')
  return card(side ?? 'levels', title, table(title, heads, rows))
}
