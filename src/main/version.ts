import manifest from '../../package.json' with { type: 'json' }

/** The version of Stampede. It is defined only in package.json. */
export const VERSION: string = manifest.version
