<script setup lang="ts" generic="Name extends string">
import { TabsContent, TabsRoot } from 'reka-ui'
import TabBar, { type Tab } from './TabBar.vue'

/**
 * A tab bar and the content of the open tab, which fills the rest of a card. Each tab has a slot with its name, and
 * the slot `beside` is in the bar.
 * `whole`: the names of the tabs whose content has no margin and scrolls by itself.
 */
defineProps<{ tabs: readonly Tab<Name>[]; label: string; whole: readonly Name[] }>()
defineSlots<{ [N in Name]?: () => unknown } & { beside?: () => unknown }>()
const open = defineModel<Name>({ required: true })
</script>

<template>
  <TabsRoot v-model="open" class="tabs">
    <TabBar v-model="open" :tabs="tabs" :label="label"><slot name="beside" /></TabBar>
    <TabsContent
      v-for="{ name } in tabs"
      :key="name"
      class="content"
      :class="{ whole: whole.includes(name) }"
      :value="name"
      :tabindex="whole.includes(name) ? -1 : 0"
    >
      <slot :name="name" />
    </TabsContent>
  </TabsRoot>
</template>

<style scoped>
.tabs {
  --tab-height: 32px;
  display: flex;
  flex: 1;
  flex-direction: column;
  min-width: 0;
  min-height: 0;
}
.content {
  flex: 1;
  min-height: 0;
  padding: 12px 14px;
  overflow: auto;
  outline-offset: -3px;
}
.whole {
  display: flex;
  flex-direction: column;
  padding: 0;
  overflow: hidden auto;
}
.content[data-state='inactive'] {
  display: none;
}
</style>
