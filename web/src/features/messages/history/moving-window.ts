// Which rows of a room are in the document, and whether the list follows new messages. The user moves the
// window, and each render fits it to the rows that the room has by then.
// Tests: test/features/messages/history/moving-window.test.ts

import { signal, type Signal } from "@preact/signals";

import {
  afterLoading,
  atEnd,
  bounded,
  type Direction,
  extended,
  type Item,
  type RowWindow,
  within,
} from "../row-window.ts";

/** Every move is a new object, so that it causes a render. Without `to`, it leads to the end of the room. */
interface Move {
  to: RowWindow | undefined;
}

export class MovingWindow {
  /** Whether the list is scrolled to the end of the room. */
  readonly isFollowing: Signal<boolean>;
  private readonly move: Signal<Move>;
  private direction: Direction = "up";
  private fitted: { move: Move; all: readonly Item[]; window: RowWindow | undefined } | undefined;

  constructor(start: RowWindow | undefined) {
    this.isFollowing = signal(start === undefined);
    this.move = signal({ to: start });
  }

  /** Includes a move that has not been rendered yet. Undefined while there are no rows. */
  get current(): RowWindow | undefined {
    const move = this.move.peek();
    return this.fitted?.move === move ? this.fitted.window : move.to;
  }

  get hasLastRow(): boolean {
    return this.current?.to === undefined;
  }

  /** Whether the end of the room is on the screen. */
  get isAtEnd(): boolean {
    return this.isFollowing.peek() && this.hasLastRow;
  }

  /** Returns the window to render, and subscribes the calling component to moves. */
  fit(all: readonly Item[]): RowWindow | undefined {
    const move = this.move.value;
    const isFollowing = this.isFollowing.value;
    let window = this.current;
    if (window !== undefined && this.fitted?.move === move && this.fitted.all !== all)
      window = afterLoading(all, window, within(this.fitted.all, window));
    window = all.length === 0 ? undefined : bounded(all, window ?? atEnd(all), isFollowing, this.direction);
    this.fitted = { move, all, window };
    return window;
  }

  extend(all: readonly Item[], direction: Direction): void {
    if (this.current === undefined) return;
    this.direction = direction;
    this.move.value = { to: extended(all, this.current, direction) };
  }

  moveTo(window: RowWindow): void {
    this.isFollowing.value = false;
    this.move.value = { to: window };
  }

  moveToEnd(): void {
    this.isFollowing.value = true;
    this.move.value = { to: undefined };
  }
}
