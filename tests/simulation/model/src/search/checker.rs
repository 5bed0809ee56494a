//! Searches a world with stateright.

use std::time::{Duration, Instant};

use stateright::{Checker, HasDiscoveries, Model, Property};

use crate::search::system::{Action, State, System};
use crate::violation::Violation;
use crate::world::World;

/// The name of the only safety property. The violation in a state names the rule.
const SAFE: &str = "no rule is violated";

/// Whether a state reaches a goal of the world.
type Reached = fn(&System, &State) -> bool;

impl Model for System {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![self.initial_state()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        self.allowed_actions(state, actions);
    }

    fn next_state(&self, state: &State, next: Action) -> Option<State> {
        self.after(state, next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let mut all = vec![Property::always(SAFE, |_, state: &State| {
            state.violation.is_none()
        })];
        let goals: [(&'static str, Reached); 4] = [
            ("goal 1", |system, state| system.reaches_nth(state, 0)),
            ("goal 2", |system, state| system.reaches_nth(state, 1)),
            ("goal 3", |system, state| system.reaches_nth(state, 2)),
            ("goal 4", |system, state| system.reaches_nth(state, 3)),
        ];
        let named = goals.into_iter().take(self.world.goals.len());
        all.extend(named.map(|(name, reached)| Property::sometimes(name, reached)));
        all
    }
}

impl System {
    fn reaches_nth(&self, state: &State, index: usize) -> bool {
        let goal = self.world.goals.get(index);
        goal.is_some_and(|goal| self.reaches(state, *goal))
    }
}

/// The limits of a search.
#[derive(Clone, Copy, Debug)]
pub struct Bounds {
    pub threads: usize,
    /// The search stops after this many steps; 0 for no limit.
    pub steps: usize,
    /// Depth-first search takes less memory, but does not find the shortest steps to a violation.
    pub depth_first: bool,
}

impl Default for Bounds {
    fn default() -> Self {
        Self {
            threads: 1,
            steps: 0,
            depth_first: false,
        }
    }
}

/// The result of a search.
#[derive(Debug)]
pub struct Report {
    /// Distinct states.
    pub states: usize,
    /// Transitions between states.
    pub steps: usize,
    /// The length of the longest path.
    pub depth: usize,
    /// Distinct states of a node, distinct messages, and distinct steps of a node. The core ran
    /// once for each of the last.
    pub sizes: (usize, usize, usize),
    pub took: Duration,
    /// Whether every state was visited.
    pub complete: bool,
    /// Goals that no state reached.
    pub missed: Vec<crate::world::Goal>,
    /// The violation, and a description of each step that leads to it.
    pub violation: Option<(Violation, Vec<String>)>,
}

#[must_use]
pub fn check(world: World, bounds: Bounds) -> Report {
    let began = Instant::now();
    let system = System::new(world);
    let mut builder = system
        .checker()
        .threads(bounds.threads)
        .finish_when(HasDiscoveries::AnyFailures);
    if bounds.steps > 0 {
        builder = builder.target_state_count(bounds.steps);
    }
    if bounds.depth_first {
        report(builder.spawn_dfs().join(), bounds, began)
    } else {
        report(builder.spawn_bfs().join(), bounds, began)
    }
}

fn report(checker: impl Checker<System>, bounds: Bounds, began: Instant) -> Report {
    let took = began.elapsed();
    let system = checker.model();
    let discoveries = checker.discoveries();
    let violation = discoveries.get(SAFE).and_then(|path| {
        let violation = system.violation(path.last_state())?.clone();
        let steps = path.clone().into_vec();
        let described = steps
            .iter()
            .map(|(state, next)| system.describe(state, *next));
        Some((violation, described.collect()))
    });
    let goals = (1..).zip(system.world.goals);
    let missed = goals.filter(|(n, _)| !discoveries.contains_key(format!("goal {n}").as_str()));
    let stopped = bounds.steps > 0 && checker.state_count() >= bounds.steps;
    Report {
        states: checker.unique_state_count(),
        steps: checker.state_count(),
        depth: checker.max_depth(),
        sizes: system.sizes(),
        took,
        complete: violation.is_none() && !stopped,
        missed: missed.map(|(_, goal)| *goal).collect(),
        violation,
    }
}
