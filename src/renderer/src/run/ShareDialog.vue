<script setup lang="ts">
import { computed, shallowRef, watch } from 'vue'
import { EXPORT_FORMATS, type Share } from '../../../shared/contract/contract.ts'
import AppButton from '../components/AppButton.vue'
import CopyField from '../components/CopyField.vue'
import DialogBox from '../components/DialogBox.vue'
import { useReport } from '../composables/use-run-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { useSettings } from '../stores/settings.ts'
import { SerialQueue } from '../../../shared/serial-queue.ts'
import { createReads } from '../stores/reads.ts'

/**
 * Shares a run, or a comparison of runs. It offers files, and also a link if the UI comes from a server.
 * `ids`: the ids of the runs, in order.
 */
const props = defineProps<{ ids: readonly string[] }>()
const open = defineModel<boolean>('open', { required: true })
const [bridge, notices, settings] = [useBridge(), useNotices(), useSettings()]
const { t } = useText()
const save = useReport()
const share = shallowRef<Share | null>(null)
const [reads, writes] = [createReads(), new SerialQueue()]
const sharing = computed(() => settings.capabilities?.sharing)
/** Links use this page's origin. If that is a loopback address, the server's network address is preferred. */
const isLocal = /^(localhost|127\.[\d.]+|\[::1\])$/.test(location.hostname)
const origin = computed(() => (isLocal ? sharing.value?.address : null) ?? location.origin)
/** The report and the run have sections of their own. */
const FOR_TOOLS = EXPORT_FORMATS.filter((format) => format !== 'html' && format !== 'stampede')
const ids = computed(() => [...props.ids])

watch(
  open,
  async (isOpen) => {
    if (!isOpen || sharing.value === undefined) return
    share.value = null
    await reads.read(
      bridge.invoke('share.list', {}),
      (all) => (share.value = all.find((one) => one.ids.join() === ids.value.join()) ?? null),
      notices.showError,
    )
  },
  { immediate: true },
)

const create = (): Promise<void> =>
  write(async () => void (share.value = await bridge.invoke('share.create', { ids: ids.value })))
const revoke = (): Promise<void> =>
  write(async () => {
    await bridge.invoke('share.revoke', { ids: ids.value })
    share.value = null
    notices.show({ level: 'info', text: t('share.revoked') }, 4000)
  })

async function write(work: () => Promise<void>): Promise<void> {
  await writes.run(work).then(reads.outdate, notices.showError)
}
</script>

<template>
  <DialogBox
    v-model:open="open"
    :title="t(ids.length === 1 ? 'share.title' : 'share.titleComparison')"
    :width="520"
    data-testid="share-dialog"
  >
    <section>
      <h3>{{ t('share.file') }}</h3>
      <p>{{ t('share.fileNote') }}</p>
      <AppButton data-testid="report-button" @click="save(ids)">{{ t('run.report') }}</AppButton>
    </section>
    <section v-if="ids.length === 1">
      <h3>{{ t('share.run') }}</h3>
      <p>{{ t('share.runNote') }}</p>
      <AppButton data-testid="run-file-button" @click="save(ids, 'stampede')">{{ t('share.saveRun') }}</AppButton>
    </section>
    <section v-if="ids.length === 1">
      <h3>{{ t('share.tools') }}</h3>
      <div class="formats">
        <AppButton
          v-for="format in FOR_TOOLS"
          :key="format"
          :title="t(`format.${format}.use`)"
          :data-testid="`export-${format}`"
          @click="save(ids, format)"
        >
          {{ t(`format.${format}`) }}
        </AppButton>
      </div>
    </section>
    <section v-if="sharing">
      <h3>{{ t('share.link') }}</h3>
      <p>{{ t('share.linkNote') }}</p>
      <template v-if="share">
        <CopyField :text="`${origin}${share.path}`" :label="t('share.link')" testid="share-link" />
        <p v-if="isLocal && sharing.address === null" class="warn">
          {{ t('share.onlyHere') }} <code>stampede serve --host 0.0.0.0</code>
        </p>
        <AppButton data-testid="share-revoke" @click="revoke">{{ t('share.revoke') }}</AppButton>
      </template>
      <AppButton v-else data-testid="share-create" @click="create">{{ t('share.create') }}</AppButton>
    </section>
  </DialogBox>
</template>

<style scoped>
section {
  display: flex;
  flex-direction: column;
  align-items: flex-start;
  gap: 8px;
}
section + section {
  padding-top: 14px;
  border-top: 1px solid var(--border);
}
h3 {
  font-size: 13px;
  font-weight: 600;
}
p {
  color: var(--text-2);
  text-wrap: pretty;
}
.formats {
  display: flex;
  flex-wrap: wrap;
  gap: 6px;
}
.warn {
  color: var(--warn);
}
code {
  white-space: nowrap;
}
:deep(.copy) {
  width: 100%;
}
</style>
