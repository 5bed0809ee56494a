//! The simulated network: directed links between hosts.
//!
//! Messages may be lost, duplicated, delayed or reordered. A link may be *cut* in one direction or
//! in both. A *clogged* link holds all messages and then delivers them in order. A *muted* host
//! still sends heartbeats, but its rows are lost. Unless reordering is on, a link keeps its order,
//! like the streams between real replicas.

use crate::environment::random::Random;

pub type Micros = u64;

#[derive(Clone, Copy, Debug, Default)]
struct Link {
    cut: bool,
    /// Messages arrive after this time.
    clogged_until: Micros,
    /// The arrival of the latest message. Without reordering, none may arrive earlier.
    last: Micros,
}

#[derive(Clone, Debug)]
pub struct Network {
    hosts: usize,
    links: Vec<Link>,
    /// Lost messages per 1,000.
    pub loss: u64,
    /// Duplicated messages per 1,000.
    pub duplication: u64,
    /// Whether messages may overtake each other.
    pub reorders: bool,
    /// The shortest and longest delay.
    pub delay_us: (Micros, Micros),
    /// The muted host, and until when.
    pub muted: Option<(usize, Micros)>,
}

/// The delays of a network without faults.
pub const DELAY_US: (Micros, Micros) = (100, 1_000);

impl Network {
    /// A network without faults.
    #[must_use]
    pub fn new(hosts: usize) -> Self {
        Self {
            hosts,
            links: vec![Link::default(); hosts * hosts],
            loss: 0,
            duplication: 0,
            reorders: false,
            delay_us: DELAY_US,
            muted: None,
        }
    }

    #[must_use]
    pub const fn hosts(&self) -> usize {
        self.hosts
    }

    fn link(&mut self, from: usize, to: usize) -> &mut Link {
        &mut self.links[from * self.hosts + to]
    }

    /// The arrival times of a message that is sent now: none, one or two.
    pub fn arrivals(
        &mut self,
        random: &mut Random,
        (from, to): (usize, usize),
        now: Micros,
    ) -> [Option<Micros>; 2] {
        let mut arrivals = [None; 2];
        let copies = if random.per_mille(self.duplication) {
            2
        } else {
            1
        };
        for arrival in arrivals.iter_mut().take(copies) {
            let delay = random.between(self.delay_us.0, self.delay_us.1);
            let lost = random.per_mille(self.loss);
            let reorders = self.reorders;
            let link = self.link(from, to);
            if link.cut || lost {
                continue;
            }
            let mut at = (now + delay).max(link.clogged_until);
            if !reorders || link.clogged_until > now {
                at = at.max(link.last + 1);
                link.last = at;
            }
            *arrival = Some(at);
        }
        arrivals
    }

    #[must_use]
    pub fn is_muted(&self, host: usize, now: Micros) -> bool {
        self.muted
            .is_some_and(|(muted, until)| muted == host && now < until)
    }

    #[must_use]
    pub fn is_cut(&self, from: usize, to: usize) -> bool {
        self.links[from * self.hosts + to].cut
    }

    /// Reconnects all hosts. Clogged links stay clogged.
    pub fn heal(&mut self) {
        self.links.iter_mut().for_each(|link| link.cut = false);
    }

    /// Removes all faults.
    pub fn reset(&mut self) {
        self.heal();
        self.links.fill(Link::default());
        (self.loss, self.duplication, self.reorders) = (0, 0, false);
        (self.delay_us, self.muted) = (DELAY_US, None);
    }

    pub fn cut_one_way(&mut self, from: usize, to: usize) {
        self.link(from, to).cut = true;
    }

    pub fn cut_both(&mut self, left: usize, right: usize) {
        self.cut_one_way(left, right);
        self.cut_one_way(right, left);
    }

    /// Cuts all links of a host, or reconnects them.
    pub fn isolate(&mut self, host: usize, isolated: bool) {
        for other in (0..self.hosts).filter(|other| *other != host) {
            self.link(host, other).cut = isolated;
            self.link(other, host).cut = isolated;
        }
    }

    pub fn clog(&mut self, from: usize, to: usize, until: Micros) {
        let link = self.link(from, to);
        link.clogged_until = link.clogged_until.max(until);
    }

    /// Cuts every link for which `keep` is false, and reconnects the others.
    pub fn keep_only(&mut self, keep: impl Fn(usize, usize) -> bool) {
        for from in 0..self.hosts {
            for to in 0..self.hosts {
                self.link(from, to).cut = from != to && !keep(from, to);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Network;
    use crate::environment::random::Random;

    #[test]
    fn keeps_order_and_delays_everything_on_a_clogged_link() {
        let (mut network, mut random) = (Network::new(2), Random::new(1));
        network.delay_us = (10, 5_000);
        let mut last = 0;
        for now in 0..100 {
            let [first, second] = network.arrivals(&mut random, (0, 1), now);
            assert!(first.is_some_and(|at| at > last) && second.is_none());
            last = first.unwrap_or(0);
        }
        network.clog(0, 1, 90_000);
        let [first, _] = network.arrivals(&mut random, (0, 1), 6_000);
        assert!(first.is_some_and(|at| at >= 90_000));
        let [back, _] = network.arrivals(&mut random, (1, 0), 6_000);
        assert!(
            back.is_some_and(|at| at <= 11_000),
            "the other direction is not clogged"
        );
    }

    #[test]
    fn drops_messages_on_a_cut_link_in_one_direction() {
        let (mut network, mut random) = (Network::new(3), Random::new(1));
        network.cut_one_way(0, 1);
        assert_eq!(network.arrivals(&mut random, (0, 1), 0), [None, None]);
        assert!(network.arrivals(&mut random, (1, 0), 0)[0].is_some());
        network.isolate(2, true);
        assert!(network.is_cut(2, 0) && network.is_cut(1, 2) && !network.is_cut(1, 0));
        network.reset();
        assert!(network.arrivals(&mut random, (0, 1), 0)[0].is_some());
    }
}
