import * as fc from 'fast-check'

/** Property tests try the same values in every run, so that a failure is caused by a change. */
fc.configureGlobal({ ...fc.readConfigureGlobal(), seed: 20_261_224 })
