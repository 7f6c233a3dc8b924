<script setup lang="ts">
import {
  DropdownMenuContent,
  DropdownMenuItem,
  DropdownMenuPortal,
  DropdownMenuRoot,
  DropdownMenuTrigger,
} from 'reka-ui'
import { ref } from 'vue'
import IconButton from './IconButton.vue'

export interface MenuItem {
  label: string
  danger?: boolean
  disabled?: boolean
  /**
   * Set if the action moves the focus. It then runs after the menu has closed, because closing the menu returns the
   * focus to the button.
   */
  focuses?: boolean
  run: () => void
}

/**
 * A menu of actions, opened by an icon or a text link. Its items are computed and rendered only while it is open,
 * because long lists have a menu in every row.
 */
withDefaults(defineProps<{ label: string; items: () => readonly MenuItem[]; opener?: 'icon' | 'text' }>(), {
  opener: 'icon',
})
const isOpen = ref(false)
let afterwards: MenuItem | null = null

function choose(item: MenuItem): void {
  if (item.focuses === true) afterwards = item
  else item.run()
}
function closed(event: Event): void {
  if (afterwards === null) return
  event.preventDefault()
  afterwards.run()
  afterwards = null
}
</script>

<template>
  <DropdownMenuRoot v-model:open="isOpen">
    <DropdownMenuTrigger v-if="opener === 'text'" class="link text">{{ label }}</DropdownMenuTrigger>
    <DropdownMenuTrigger v-else as-child>
      <IconButton icon="more" :label="label" @click.stop @keydown.enter.stop />
    </DropdownMenuTrigger>
    <DropdownMenuPortal v-if="isOpen">
      <DropdownMenuContent
        class="popup"
        :align="opener === 'text' ? 'start' : 'end'"
        :side-offset="4"
        @click.stop
        @close-auto-focus="closed"
      >
        <DropdownMenuItem
          v-for="item in items()"
          :key="item.label"
          class="item"
          :class="{ danger: item.danger }"
          :disabled="item.disabled === true"
          @select="choose(item)"
        >
          {{ item.label }}
        </DropdownMenuItem>
      </DropdownMenuContent>
    </DropdownMenuPortal>
  </DropdownMenuRoot>
</template>

<style scoped>
.text {
  align-self: flex-start;
  line-height: 22px;
  font-weight: 550;
}
</style>
