/** Texts of the forms for virtual users, step options, selectors, data rows and thresholds. */
export const taskFieldText = {
  'users.pacing': { en: 'Pacing: one iteration every', 'zh-CN': '迭代节奏：每次迭代间隔' },
  'users.reloginStatus': { en: 'Log in again on status', 'zh-CN': '遇到这些状态码时重新登录' },
  'users.reloginAfter': { en: 'Log in again after', 'zh-CN': '多久后重新登录' },
  'users.reloginNote': {
    en: 'To log in again, a user repeats the steps that run once per user.',
    'zh-CN': '重新登录时，用户会重复“每个用户一次”的步骤。',
  },
}
