import type { Share } from '../../../shared/cluster/cluster.ts'
import { without } from '../../../shared/cluster/share.ts'
import { userCount } from '../../../shared/cluster/user-progress.ts'
import type { LoadPlan } from '../../../shared/task/load/load.ts'
import { ownedUpTo, UserIds } from './virtual-users.ts'
import { addedUsers, plannedIn, type ListedUsers } from '../../../shared/cluster/added-users.ts'
import type { UserIterations } from './user-iterations.ts'
import { FreeUsers } from './free-users.ts'
import { scaledLimit } from '../../../shared/task/load/scaled-load.ts'

/** Closed model: a user with a row may go on with its iteration for this long after it has moved elsewhere, ms. */
export const FINISH_MS = 2000
/** The same if it has to log out afterwards. */
const FINISH_BEFORE_LOGOUT_MS = 1000
/** It begins at its new place after this time, which leaves a second for its last response, ms. */
export const ARRIVE_MS = 3000
/** Closed model: a user that gets no iteration for this long has been removed by a ramp, ms. */
const UNUSED_MS = 250
/** Closing a connection takes about 50 µs. So more unused users than this are spread over the ticks until the next check. */
const DISCONNECTS_AT_ONCE = 20
const TICKS_PER_CHECK = 10

export interface PooledUser {
  readonly number: number
  /** Its login has failed. */
  readonly isLockedOut?: boolean
  /** Closed model: it begins no further iteration, and no other user takes its place. */
  isStopped?: boolean
  /** See `UserIterations.begin`. */
  readonly isNewHere?: boolean
  /** Closes what the user holds open. @param mayReturn it stays in the pool, but is not needed for now. */
  disconnect(mayReturn?: boolean): void
}

/** Executes the `once: leave` steps of a task. */
export interface Logouts<User> {
  /** Users that are not needed for a while stay logged in. */
  readonly keepsUnused: boolean
  /** Returns false if the user is not logged in. Otherwise `UserPool.loggedOut` is called later. */
  add(user: User): boolean
}

/** Which virtual users a thread has. */
export interface UserPlan {
  load: LoadPlan
  share: Share
  /** With a rate: the number of users of all nodes together. By default there are as many as the iterations need. */
  userPool?: number | undefined
  /** With a rate: the users up to this number take turns from the start. Further ones join when all are busy. */
  preAllocated?: number | undefined
  /** As in k6, users keep their connections while a planned stage does not need them. */
  staysConnected?: boolean
  /**
   * Closed model: when a change has lowered the load, the users with the lowest numbers go on. Scripts choose accounts by
   * that number, and may have none for the users that were added.
   */
  keepsLowest?: boolean
  /** Only if users keep rows. The pool enters the number of the user for each iteration in progress. */
  userOfIteration?: Map<number, number> | undefined
  /** Only if the iterations of each user are counted. */
  iterations?: UserIterations | undefined
}

/**
 * The virtual users of one thread. Each has a number that no other thread or node uses, and executes one iteration at a
 * time. With a rate, users take turns if the task states their number; otherwise as few as possible are used.
 * Times are ms on the thread's clock.
 */
export class UserPool<User extends PooledUser = PooledUser> {
  readonly iterations: UserIterations | undefined
  /** The number of the iteration for which a user was taken last. With {@link iterations} it follows from the user. */
  takenFor = 0
  /** With {@link iterations}: how many that user had begun before. */
  begunBefore = 0
  /** The highest number of a user that has begun an iteration. */
  highestTaken = 0
  /** How many users have stopped here. */
  everStopped = 0
  logouts: Logouts<User> | undefined
  /** Is told of each user that now belongs to another thread or node. */
  onMoved: (user: User) => void = () => {}
  readonly #create: (number: number) => User
  /** Null outside a run, where users are simply counted. */
  readonly #ids: UserIds | null
  readonly #userOfIteration: Map<number, number> | undefined
  readonly #isClosedModel: boolean
  #plan: UserPlan | undefined
  /** Without those that have begun their last iteration, and so cannot be needed anywhere else. */
  readonly #own = new Set<User>()
  /** Users that have moved but are still busy here, with the time of the move. Infinity if they keep no rows. */
  readonly #moved = new Map<User, number>()
  readonly #free = new FreeUsers<User>()
  /** They stay among the own users. Those with a number of iterations of their own just have none left. */
  readonly #stopped = new Set<User>()
  readonly #takesTurns: boolean
  /** How many of the pre-allocated users belong to this thread. */
  readonly #preAllocated: number
  #share: Share
  #listed: ListedUsers | undefined
  #limit: number
  /** While set, no user is added, because it may still be active elsewhere. */
  #arriveAt: number | null = null
  #checkedAt = 0
  #disconnectsPerTick = 0
  #takesLowest = false

  constructor(create: (number: number) => User, plan?: UserPlan) {
    this.#create = create
    this.iterations = plan?.iterations
    if (this.iterations !== undefined) this.iterations.onShare = () => this.#removeFinished()
    this.#ids = plan === undefined ? null : new UserIds(plan.load, plan.share, plan.userPool)
    this.#userOfIteration = plan?.userOfIteration
    this.#isClosedModel = plan?.load.model === 'closed'
    this.#plan = plan
    this.#takesTurns = (plan?.userPool ?? plan?.preAllocated) !== undefined
    this.#share = plan?.share ?? []
    this.#preAllocated = ownedUpTo(plan?.preAllocated ?? 0, this.#share)
    this.#limit = this.#limitOfShare()
  }

  /** How many users could begin an iteration now. */
  get available(): number {
    return this.#free.size + this.#room
  }

  get stopped(): number {
    return this.#stopped.size
  }

  /** All users that can begin another iteration here. */
  get own(): ReadonlySet<User> {
    return this.#own
  }

  /**
   * Creates up to `count` users before they are needed. They are free when the caller has stopped asking for more.
   * @param rank the load begins with the lowest rank, and within it with the lowest number.
   */
  *addInAdvance(count: number, rank: (user: User) => number = () => 0): Generator<User> {
    const added: User[] = []
    try {
      while (added.length < count && this.#room > 0) yield (added[added.length] = this.#add()!)
    } finally {
      for (const user of added.sort((a, b) => rank(a) - rank(b)).reverse()) this.#free.push(user)
    }
  }

  /** Closed model: this many free users are needed, but wait for the node's highest rate. */
  setWaiting(users: number): void {
    this.#free.setWaiting(users)
  }

  /** The user for iteration `n`; undefined if all are busy. */
  take(n: number): User | undefined {
    const user = this.#takesTurns ? this.#nextInTurn() : this.#nextOnDemand()
    if (user === undefined) return undefined
    const { iterations } = this
    if (user.number > this.highestTaken) this.highestTaken = user.number
    this.begunBefore = iterations?.begin(user.number, n, user.isNewHere === true) ?? 0
    this.takenFor = iterations?.numberInRun(user.number, this.begunBefore, n) ?? n
    if (this.hasNoneLeft(user)) this.#own.delete(user)
    this.#userOfIteration?.set(this.takenFor, user.number)
    return user
  }

  release(user: User, n: number): void {
    this.#userOfIteration?.delete(n)
    if (user.isStopped === true) this.#stop(user)
    this.iterations?.end(user.number)
    if ((this.#moved.size > 0 && this.#moved.has(user)) || this.hasNoneLeft(user)) this.#remove(user)
    else if (user.isStopped === true) this.#park(user)
    else if (this.#takesTurns && !this.#isSpare(user)) this.#free.enqueue(user)
    // After an overload, a search must go on with the users that the target has let in.
    else if (this.#isClosedModel && this.#plan?.load.isSearch && user.isLockedOut) this.#free.putAtBottom(user, false)
    else if (this.#takesLowest) this.#free.putByNumber(user)
    // At a plain rate, each iteration is a visit of its own.
    else if (this.#isClosedModel || this.logouts?.add(user) !== true) this.#free.push(user)
  }

  /** At a rate, arrivals go on, and so does the user. */
  #stop(user: User): void {
    user.isStopped = this.#isClosedModel
    if (!user.isStopped) return
    this.everStopped++
    this.iterations?.stop(user.number)
  }

  #park(user: User): void {
    this.#stopped.add(user)
    if (this.logouts?.add(user) !== true) user.disconnect()
  }

  /** Lets another object stand for a user that is busy. */
  replace(user: User, next: User): void {
    if (this.#own.delete(user)) this.#own.add(next)
    const movedAt = this.#moved.get(user)
    if (this.#moved.delete(user)) this.#moved.set(next, movedAt!)
  }

  /** Lets a logout read the rows of the user's last iteration, which had the number `n`. */
  beginLogout(user: User, n: number): void {
    this.#userOfIteration?.set(n, user.number)
  }

  loggedOut(user: User, n: number): void {
    this.#userOfIteration?.delete(n)
    if (!this.#own.has(user) || this.hasNoneLeft(user)) return this.#remove(user)
    if (user.isStopped === true) return user.disconnect()
    if (this.#isClosedModel) user.disconnect(true)
    this.#free.putAtBottom(user, true)
  }

  /** Lets all users that are not in an iteration log out. */
  dismiss(): void {
    this.#free.remove((user) => this.logouts?.add(user) === true)
  }

  get hasMoved(): boolean {
    return this.#moved.size > 0
  }

  /** With a rate: whether a user that has just been added is more than the pre-allocated ones. */
  isUnplanned({ number }: User): boolean {
    const { preAllocated = Infinity } = this.#plan ?? {}
    if (this.#listed === undefined || number <= preAllocated) return number > preAllocated
    // A thread that was added during the run has only users with higher numbers.
    return this.#own.size > ownedUpTo(preAllocated, this.#share)
  }

  /** Whether a busy user now belongs to another thread or node. */
  isMoved(user: User): boolean {
    return this.#moved.has(user)
  }

  hasNoneLeft(user: User): boolean {
    return this.iterations?.hasNoneLeft(user.number) === true
  }

  /** Whether a user has to give up its iteration, because its row is about to be used elsewhere. */
  mustStop(user: User, now: number, isLoggingOut = false): boolean {
    if (this.#moved.size === 0) return false
    // At a rate, arrivals cannot wait for a user, so the user cannot finish its iteration first.
    const finishMs = this.logouts !== undefined ? FINISH_BEFORE_LOGOUT_MS : this.#isClosedModel ? FINISH_MS : 0
    return now >= (this.#moved.get(user) ?? Infinity) + (isLoggingOut ? ARRIVE_MS : finishMs)
  }

  /** @param at when the share changes, on all nodes. */
  setShare(share: Share, at: number, hasBegun: boolean, listed?: ListedUsers): void {
    const gains = without(share, this.#share).length > 0 || listed?.ids.some((id) => this.#ids?.owns(id) === false)
    if (hasBegun && gains === true) this.expectMoved(at)
    this.#share = share
    this.#listed = listed
    this.#limit = this.#limitOfShare()
    this.#ids?.setShare(share, listed)
    for (const user of this.#own) {
      if (this.#ids?.owns(user.number) !== false) continue
      this.#own.delete(user)
      if (this.#stopped.delete(user)) continue
      this.#moved.set(user, this.#userOfIteration === undefined ? Infinity : at)
      this.onMoved(user)
    }
    for (const user of this.#free.remove((free) => !this.#own.has(free))) this.#remove(user)
  }

  /** Makes room for the users that a change of the load adds. */
  setLoad(load: LoadPlan): void {
    this.#plan &&= { ...this.#plan, load, staysConnected: false }
    this.#takesLowest = this.#isClosedModel && this.#plan?.keepsLowest === true
    this.#limit = Math.max(this.#own.size, this.#limitOfShare())
  }

  /** Notes that users come from another thread or node at `at`. */
  expectMoved(at: number): void {
    const waits = this.#isClosedModel || this.logouts !== undefined
    if (waits && this.#userOfIteration !== undefined) this.#arriveAt = at + ARRIVE_MS
  }

  tick(now: number): void {
    if (now >= (this.#arriveAt ?? Infinity)) this.#arriveAt = null
    if (!this.#isClosedModel || this.#plan?.staysConnected === true) return
    if (now >= this.#checkedAt + UNUSED_MS) {
      const { logouts } = this
      const unused = this.#free.findUnused((one) => logouts?.keepsUnused !== false || !logouts.add(one))
      this.#disconnectsPerTick = Math.max(DISCONNECTS_AT_ONCE, Math.ceil(unused / TICKS_PER_CHECK))
      this.#checkedAt = now
    }
    for (const user of this.#free.nextToDisconnect(this.#disconnectsPerTick)) user.disconnect(true)
  }

  close(): void {
    for (const user of [...this.#own, ...this.#moved.keys()]) user.disconnect()
  }

  #remove(user: User): void {
    this.#own.delete(user)
    if (this.logouts?.add(user) === true) return
    this.#moved.delete(user)
    user.disconnect()
  }

  /** Users may have used up their iterations elsewhere. */
  #removeFinished(): void {
    for (const user of this.#free.remove((free) => this.hasNoneLeft(free))) this.#remove(user)
  }

  /** How many users can be added now. */
  get #room(): number {
    const limit = this.iterations?.isPerUser === true ? this.iterations.withWork : this.#limit
    return this.#arriveAt === null ? Math.max(0, limit - this.#own.size) : 0
  }

  #add(): User | undefined {
    if (this.#room === 0) return undefined
    let number = this.#ids?.next() ?? this.#own.size + 1
    while (this.iterations?.hasNoneLeft(number) === true) number = this.#ids!.next()
    const user = this.#create(number)
    this.#own.add(user)
    return user
  }

  #nextOnDemand(): User | undefined {
    return (this.#free.lacksWaiting ? this.#add() : undefined) ?? this.#free.pop() ?? this.#add()
  }

  /** Each of the stated users has its first turn before any has a second. */
  #nextInTurn(): User | undefined {
    const free = this.#free
    if (this.#plan?.userPool !== undefined) return free.pop() ?? this.#add() ?? free.dequeue()
    const unused = this.#own.size - free.stacked < this.#preAllocated ? free.pop() : undefined
    return unused ?? free.dequeue() ?? free.pop() ?? this.#add()
  }

  /** The users that an overload has added must not keep their connections busy at the later levels of a search. */
  #isSpare({ number }: User): boolean {
    return this.#plan?.load.isSearch === true && number > (this.#plan.preAllocated ?? Infinity)
  }

  #limitOfShare(): number {
    const { load, userPool } = this.#plan ?? {}
    if (load?.model === 'closed') {
      const places = { ...load, listed: this.#listed }
      return plannedIn(places, this.#share) + addedUsers(places, this.#share).length
    }
    if (userPool === undefined) return Infinity
    const pool = { connections: userPool }
    return userCount(pool, this.#share) + addedUsers(pool, this.#share, scaledLimit(userPool, load?.limitScale)).length
  }
}

/** What a run needs to know of the users of its lane. */
export type LaneUsers = Pick<
  UserPool,
  | 'available'
  | 'stopped'
  | 'everStopped'
  | 'setWaiting'
  | 'iterations'
  | 'setShare'
  | 'setLoad'
  | 'expectMoved'
  | 'tick'
  | 'own'
  | 'highestTaken'
>
