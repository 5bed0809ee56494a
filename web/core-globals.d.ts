// The storage APIs that src/core may use in addition to a web worker's globals. Only tsconfig.core.json reads this.

interface Storage {
  readonly length: number;
  key(index: number): string | null;
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
  removeItem(key: string): void;
}

interface StorageManager {
  persist(): Promise<boolean>;
}

declare const localStorage: Storage;
declare const sessionStorage: Storage;
