import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'

interface Bounds {
  x: number
  y: number
  width: number
  height: number
}

interface WindowState {
  /** Null before the window was first moved; the system then chooses the place. */
  position: { x: number; y: number } | null
  width: number
  height: number
  maximized: boolean
}

const SMALLEST = { width: 1040, height: 680 }
const FIRST: WindowState = { position: null, width: 1440, height: 900, maximized: false }
/** At least this much of the window must be on a display, so that it can be dragged. */
const GRIP_PX = 100

/**
 * Reads the last position of the window. If the file cannot be read, the defaults of a first start are used.
 * @param displays work areas of the connected displays, the primary one first.
 */
export function readWindowState(path: string, displays: readonly Bounds[]): WindowState {
  try {
    return fitted({ ...FIRST, ...(JSON.parse(readFileSync(path, 'utf8')) as Partial<WindowState>) }, displays)
  } catch {
    return fitted(FIRST, displays)
  }
}

/** The smallest size of the window, which must fit on every display. */
export function smallestSize(displays: readonly Bounds[]): { width: number; height: number } {
  return {
    width: Math.min(SMALLEST.width, ...displays.map(({ width }) => width)),
    height: Math.min(SMALLEST.height, ...displays.map(({ height }) => height)),
  }
}

/** Errors are ignored, because the position is not important. */
export function writeWindowState(path: string, state: WindowState): void {
  try {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, JSON.stringify(state))
  } catch {
    // The next start uses the default position.
  }
}

/** Fits the window to the connected displays, because its former one may have been unplugged or scaled. */
function fitted(state: WindowState, displays: readonly Bounds[]): WindowState {
  const { position, maximized } = state
  const smallest = smallestSize(displays)
  const width = Math.max(smallest.width, number(state.width, FIRST.width))
  const height = Math.max(smallest.height, number(state.height, FIRST.height))
  const under = displays.filter((display) => position !== null && overlaps({ ...position, width, height }, display))
  const room = under.length > 0 ? under : displays.slice(0, 1)
  // A window may span displays.
  const most = (side: 'width' | 'height'): number => room.reduce((sum, display) => sum + display[side], 0) || Infinity
  const fits = width <= most('width') && height <= most('height')
  return {
    position: under.length > 0 && fits ? position : null,
    width: Math.min(width, most('width')),
    height: Math.min(height, most('height')),
    maximized: maximized === true,
  }
}

function number(value: unknown, otherwise: number): number {
  return typeof value === 'number' && Number.isFinite(value) ? Math.round(value) : otherwise
}

function overlaps(window: Bounds, display: Bounds): boolean {
  const across = Math.min(window.x + window.width, display.x + display.width) - Math.max(window.x, display.x)
  const down = Math.min(window.y + window.height, display.y + display.height) - Math.max(window.y, display.y)
  // The window is dragged by its title bar, so its top edge must not be above the display.
  return across >= GRIP_PX && down >= GRIP_PX && window.y >= display.y
}
