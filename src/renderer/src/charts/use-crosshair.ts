import { computed, ref, type Ref } from 'vue'
import { xWithin, type PlotBox } from '../../../shared/charts/plot-box.ts'
import type { RunCharts, TimeRange } from './run-charts.ts'

/** A shorter drag counts as a click. */
const MIN_DRAG_PX = 6
/** Time ranges cover whole seconds, because results are recorded per second. */
const SECOND_MS = 1000
const MIN_ZOOM_MS = 2000

/**
 * Handles pointer and keyboard input on one chart, and moves the crosshair that all charts of the run share. The user
 * zooms by dragging, or by marking both ends with Enter or Shift+click. A click or the space bar selects a second,
 * whose details are then shown.
 */
export function useCrosshair(
  surface: Readonly<Ref<HTMLElement | null>>,
  box: Readonly<Ref<PlotBox>>,
  charts: RunCharts,
) {
  /** Whether the pointer or the focus is on this chart, which then shows the tooltip. */
  const here = ref(false)
  const zoom = createZoom(box, charts)

  function xIn(event: PointerEvent): number {
    const x = event.clientX - (surface.value?.getBoundingClientRect().left ?? 0)
    return Math.min(Math.max(x, box.value.left), box.value.left + box.value.width)
  }

  function move(event: PointerEvent): void {
    const x = xIn(event)
    const ms = zoom.msAt(x) + SECOND_MS / 2
    here.value = ms <= charts.nowMs.value + SECOND_MS
    charts.cursorMs.value = here.value ? ms : null
    zoom.drag(x)
  }

  function leave(): void {
    here.value = false
    charts.cursorMs.value = null
    zoom.cancel()
  }

  function press(event: PointerEvent): void {
    if (event.button !== 0) return
    if (event.shiftKey) zoom.mark()
    else zoom.beginDrag(xIn(event))
  }

  function release(): void {
    if (!zoom.endDrag()) toggleSecond(charts)
  }

  function step(seconds: number): void {
    const from = charts.cursorMs.value ?? charts.nowMs.value - seconds * SECOND_MS
    const first = charts.points.value[0]?.atMs ?? 0
    charts.cursorMs.value = Math.min(Math.max(from + seconds * SECOND_MS, first), charts.nowMs.value)
    here.value = true
  }

  function key(event: KeyboardEvent): void {
    if (event.key === 'ArrowLeft' || event.key === '[') step(event.shiftKey ? -10 : -1)
    else if (event.key === 'ArrowRight' || event.key === ']') step(event.shiftKey ? 10 : 1)
    else if (event.key === 'Enter' && charts.cursorMs.value !== null && !event.ctrlKey && !event.metaKey) zoom.mark()
    else if (event.key === ' ') toggleSecond(charts)
    else if (event.key === 'Escape') {
      if (charts.second.value === null) charts.zoom.value = null
      charts.second.value = null
      leave()
    } else return
    event.preventDefault()
  }

  return { here, band: zoom.band, move, leave, press, release, key }
}

/** Selects the second under the crosshair, or deselects it if it is already selected. */
function toggleSecond(charts: RunCharts): void {
  const at = charts.cursorPoint.value?.atMs ?? null
  charts.second.value = at === charts.second.value ? null : at
}

/** Selects the time range to zoom into. */
function createZoom(box: Readonly<Ref<PlotBox>>, charts: RunCharts) {
  const dragged = ref<{ from: number; to: number } | null>(null)
  /** The first end of a time range marked by keyboard or Shift+click, ms. */
  const markedMs = ref<number | null>(null)
  let pressedAt: number | null = null

  function msAt(x: number): number {
    return charts.fromMs.value + ((x - box.value.left) / box.value.width) * (charts.toMs.value - charts.fromMs.value)
  }
  function xOf(ms: number): number {
    return xWithin(box.value, charts.fromMs.value, charts.toMs.value, ms)
  }

  /** The time range that would be zoomed into, px: the current drag, or from the mark to the crosshair. */
  const band = computed(() => {
    const range = markedRange()
    return dragged.value ?? (range === null ? null : { from: xOf(range.fromMs), to: xOf(range.toMs) })
  })

  function markedRange(): TimeRange | null {
    const [one, other] = [markedMs.value, charts.cursorMs.value]
    if (one === null || other === null) return null
    return { fromMs: Math.max(Math.min(one, other) - SECOND_MS, 0), toMs: Math.max(one, other) }
  }

  /** Marks the first end of a time range at the crosshair. The second mark zooms. */
  function mark(): void {
    const range = markedRange()
    markedMs.value = range === null ? charts.cursorMs.value : null
    if (range !== null) zoomTo(range)
  }

  function drag(x: number): void {
    if (pressedAt !== null) dragged.value = { from: Math.min(pressedAt, x), to: Math.max(pressedAt, x) }
  }

  /** Ends a drag and zooms to its range. Returns false if it was only a click. */
  function endDrag(): boolean {
    const chosen = dragged.value
    const isClick = pressedAt !== null && (chosen === null || chosen.to - chosen.from < MIN_DRAG_PX)
    pressedAt = dragged.value = null
    if (!isClick && chosen !== null) zoomTo({ fromMs: Math.max(msAt(chosen.from), 0), toMs: msAt(chosen.to) })
    return !isClick
  }

  function zoomTo(range: TimeRange): void {
    const fromMs = Math.floor(range.fromMs / SECOND_MS) * SECOND_MS
    const toMs = Math.ceil(range.toMs / SECOND_MS) * SECOND_MS
    if (toMs - fromMs >= MIN_ZOOM_MS) charts.zoom.value = { fromMs, toMs }
  }

  function cancel(): void {
    pressedAt = markedMs.value = dragged.value = null
  }

  return { band, msAt, mark, beginDrag: (x: number) => void (pressedAt = x), drag, endDrag, cancel }
}
