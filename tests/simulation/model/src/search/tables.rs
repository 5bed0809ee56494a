//! Tables that make millions of states affordable.
//!
//! An [`Interner`] gives equal values the same id, so a global state consists of a few numbers. A
//! [`Memo`] remembers results, so the core runs once for each distinct step of each distinct node,
//! and not once for each global state. Neither ever removes an entry.

use std::collections::HashMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher, Hash};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{OnceLock, PoisonError, RwLock};

/// The size of the first chunk. Each further chunk is twice as large as the one before.
const CHUNK: usize = 1024;
/// This many chunks hold 2³⁰ items.
const CHUNKS: usize = 20;

/// A list that only grows. Readers take no lock.
#[derive(Debug)]
struct AppendOnlyList<T> {
    chunks: [OnceLock<Box<[OnceLock<T>]>>; CHUNKS],
    len: AtomicUsize,
}

impl<T> Default for AppendOnlyList<T> {
    fn default() -> Self {
        Self {
            chunks: [const { OnceLock::new() }; CHUNKS],
            len: AtomicUsize::new(0),
        }
    }
}

impl<T> AppendOnlyList<T> {
    /// The chunk of an index, and the offset in that chunk.
    const fn offset(index: usize) -> (usize, usize) {
        let chunk = (index / CHUNK + 1).ilog2() as usize;
        (chunk, index - CHUNK * ((1 << chunk) - 1))
    }

    fn get(&self, index: usize) -> Option<&T> {
        let (chunk, offset) = Self::offset(index);
        self.chunks.get(chunk)?.get()?.get(offset)?.get()
    }

    /// Appends an item. The caller makes sure that only one thread appends at a time.
    fn push(&self, item: T) -> u32 {
        let index = self.len.load(Ordering::Acquire);
        let (chunk, offset) = Self::offset(index);
        let new_chunk = || (0..CHUNK << chunk).map(|_| OnceLock::new()).collect();
        let chunk = self
            .chunks
            .get(chunk)
            .map(|chunk| chunk.get_or_init(new_chunk));
        let cell = chunk.and_then(|chunk| chunk.get(offset));
        let set = cell.is_some_and(|cell| cell.set(item).is_ok());
        assert!(set, "the list has capacity, and one writer");
        self.len.store(index + 1, Ordering::Release);
        u32::try_from(index).unwrap_or(u32::MAX)
    }

    fn len(&self) -> usize {
        self.len.load(Ordering::Acquire)
    }
}

type Index = RwLock<HashMap<u64, Vec<u32>>>;

/// Gives each distinct value an id, and stores data that is derived from it.
#[derive(Debug)]
pub struct Interner<T, D> {
    entries: AppendOnlyList<(T, D)>,
    numbers: Index,
    derive: fn(&T) -> D,
}

impl<T: Eq + Hash, D> Interner<T, D> {
    #[must_use]
    pub fn new(derive: fn(&T) -> D) -> Self {
        Self {
            entries: AppendOnlyList::default(),
            numbers: RwLock::default(),
            derive,
        }
    }

    /// The id of a value. Equal values have the same id.
    ///
    /// # Panics
    ///
    /// If there are more than 2³⁰ distinct values.
    #[must_use]
    pub fn intern(&self, item: T) -> u32 {
        let hash = BuildHasherDefault::<DefaultHasher>::default().hash_one(&item);
        let same = |number: &&u32| self.entry(**number).0 == item;
        let find = |all: &HashMap<u64, Vec<u32>>| {
            let numbers = all.get(&hash)?;
            numbers.iter().find(same).copied()
        };
        let known = find(&self.numbers.read().unwrap_or_else(PoisonError::into_inner));
        if let Some(number) = known {
            return number;
        }
        let mut numbers = self.numbers.write().unwrap_or_else(PoisonError::into_inner);
        if let Some(number) = find(&numbers) {
            return number;
        }
        let derived = (self.derive)(&item);
        let number = self.entries.push((item, derived));
        numbers.entry(hash).or_default().push(number);
        number
    }

    fn entry(&self, number: u32) -> &(T, D) {
        let entry = self.entries.get(number as usize);
        assert!(entry.is_some(), "the id was returned by this table");
        entry.unwrap_or_else(|| unreachable!("asserted above"))
    }

    /// The value with this id.
    ///
    /// # Panics
    ///
    /// If there is none.
    #[must_use]
    pub fn get(&self, number: u32) -> &T {
        &self.entry(number).0
    }

    /// The data that was derived from the value with this id.
    ///
    /// # Panics
    ///
    /// If there is none.
    #[must_use]
    pub fn derived(&self, number: u32) -> &D {
        &self.entry(number).1
    }

    #[must_use]
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// Enough shards to make contention between threads rare.
const SHARDS: usize = 64;

/// Results by key. Each is computed once.
#[derive(Debug)]
pub struct Memo<K, V> {
    push_lock: RwLock<()>,
    values: AppendOnlyList<V>,
    shards: Vec<RwLock<HashMap<K, u32, BuildHasherDefault<FastHasher>>>>,
}

impl<K, V> Default for Memo<K, V> {
    fn default() -> Self {
        let shards = (0..SHARDS).map(|_| RwLock::default());
        Self {
            push_lock: RwLock::new(()),
            values: AppendOnlyList::default(),
            shards: shards.collect(),
        }
    }
}

impl<K: Copy + Eq + Hash, V> Memo<K, V> {
    /// The result for `key`, computed at the first call. `shard` spreads the keys over the locks.
    ///
    /// # Panics
    ///
    /// If `compute` does.
    #[must_use]
    pub fn get_or_compute(&self, shard: u32, key: K, compute: impl FnOnce() -> V) -> &V {
        let shard = &self.shards[shard as usize % SHARDS];
        let read = shard.read().unwrap_or_else(PoisonError::into_inner);
        let known = read.get(&key).copied();
        drop(read);
        if let Some(value) = known.and_then(|index| self.values.get(index as usize)) {
            return value;
        }
        // Two threads may compute the same result at once. Both results are equal, and either may
        // stay.
        let value = compute();
        let one = self
            .push_lock
            .write()
            .unwrap_or_else(PoisonError::into_inner);
        let index = self.values.push(value);
        drop(one);
        let mut shard = shard.write().unwrap_or_else(PoisonError::into_inner);
        shard.insert(key, index);
        drop(shard);
        let value = self.values.get(index as usize);
        value.unwrap_or_else(|| unreachable!("it was pushed above"))
    }

    #[must_use]
    pub fn len(&self) -> usize {
        self.values.len()
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }
}

/// A hasher for small numbers that come from this program, and so need no protection against chosen
/// collisions: multiply and rotate, as in Firefox and rustc.
#[derive(Debug, Default)]
pub struct FastHasher(u64);

impl std::hash::Hasher for FastHasher {
    fn finish(&self) -> u64 {
        // `HashMap` uses the upper and the lower bits separately.
        self.0 ^ (self.0 >> 32)
    }

    fn write(&mut self, bytes: &[u8]) {
        bytes
            .iter()
            .for_each(|byte| self.write_u64(u64::from(*byte)));
    }

    fn write_u64(&mut self, number: u64) {
        self.0 = (self.0.rotate_left(5) ^ number).wrapping_mul(0x517c_c1b7_2722_0a95);
    }

    fn write_u32(&mut self, number: u32) {
        self.write_u64(u64::from(number));
    }

    fn write_u8(&mut self, number: u8) {
        self.write_u64(u64::from(number));
    }

    fn write_usize(&mut self, number: usize) {
        self.write_u64(number as u64);
    }

    fn write_isize(&mut self, number: isize) {
        self.write_u64(number.cast_unsigned() as u64);
    }
}

#[cfg(test)]
mod tests {
    use super::{AppendOnlyList, CHUNK, Interner, Memo};

    #[test]
    fn gives_equal_values_the_same_id() {
        let table = Interner::new(|text: &&str| text.len());
        let (a, b) = (table.intern("a"), table.intern("bc"));
        assert_ne!(a, b);
        assert_eq!((table.intern("a"), *table.get(b)), (a, "bc"));
        assert_eq!((*table.derived(b), table.len()), (2, 2));
    }

    #[test]
    fn computes_each_key_once() {
        let memory = Memo::default();
        assert_eq!(*memory.get_or_compute(7, 1, || 10), 10);
        assert_eq!(*memory.get_or_compute(7, 1, || 11), 10);
        assert_eq!(memory.len(), 1);
    }

    #[test]
    fn returns_every_item_by_its_index() {
        let entries = AppendOnlyList::default();
        for number in 0..9 * CHUNK {
            assert_eq!(entries.push(number) as usize, number);
        }
        assert!((0..9 * CHUNK).all(|number| entries.get(number) == Some(&number)));
        assert_eq!(entries.get(9 * CHUNK), None);
    }
}
