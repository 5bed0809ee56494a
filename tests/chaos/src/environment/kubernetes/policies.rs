//! Cuts links with network policies.
//!
//! Policies can only allow traffic, so a link is cut when no policy allows it. Each policy that
//! selects a pod at the end of a cut link excludes this pod. A copy for this pod alone takes its
//! place, and lists the pods at the other end as exceptions.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use crate::environment::{Link, Name};

/// Names a pod. A StatefulSet sets it when it creates the pod, so a cut outlasts a restart.
pub(super) const NAME_LABEL: &str = "statefulset.kubernetes.io/pod-name";
/// Marks the policies that this module creates.
pub(super) const CUT_LABEL: &str = "chaos.chatterbox/cut";

/// The policies that replace `base` so that exactly these links are cut: each base policy without
/// the pods at cut links, and a copy for each of these pods.
pub(super) fn cut(
    base: &[Value],
    components: &BTreeMap<Name, String>,
    cut: &BTreeSet<Link>,
) -> Vec<Value> {
    let ends: BTreeSet<&Name> = cut.iter().flat_map(|link| [&link.from, &link.to]).collect();
    let mut policies = Vec::new();
    for policy in base {
        let about: Vec<&Name> = ends
            .iter()
            .filter(|name| is_about(policy, components.get(**name)))
            .copied()
            .collect();
        let mut rest = policy.clone();
        if !about.is_empty() {
            except(&mut rest["spec"]["podSelector"], about.iter().copied());
            policies.extend(about.iter().map(|name| own(policy, name, cut)));
        }
        policies.push(rest);
    }
    policies
}

/// Whether a policy selects the pods of this component. Policies for all pods stay as they are:
/// they allow only DNS and metrics, or nothing.
fn is_about(policy: &Value, component: Option<&String>) -> bool {
    let wanted = &policy["spec"]["podSelector"]["matchLabels"][super::pods::COMPONENT];
    component.is_some_and(|component| wanted == component.as_str())
}

/// The copy of a policy for one pod, without the pods that it is cut off from.
fn own(policy: &Value, name: &Name, cut: &BTreeSet<Link>) -> Value {
    let mut own = policy.clone();
    let base_name = policy["metadata"]["name"].as_str().unwrap_or_default();
    own["metadata"] = json!({
        "name": format!("cut-{base_name}-{name}"),
        "namespace": policy["metadata"]["namespace"],
        "labels": {CUT_LABEL: "true"},
    });
    own["spec"]["podSelector"]["matchLabels"][NAME_LABEL] = json!(name);
    let senders = cut
        .iter()
        .filter(|link| link.to == *name)
        .map(|link| &link.from);
    let receivers = cut
        .iter()
        .filter(|link| link.from == *name)
        .map(|link| &link.to);
    for (direction, peers, others) in [
        ("ingress", "from", senders.collect::<Vec<_>>()),
        ("egress", "to", receivers.collect::<Vec<_>>()),
    ] {
        let rules = own["spec"].get_mut(direction).and_then(Value::as_array_mut);
        for rule in rules.into_iter().flatten() {
            let listed = rule.get_mut(peers).and_then(Value::as_array_mut);
            for peer in listed.into_iter().flatten() {
                // The API refuses a selector beside an `ipBlock`.
                if let Some(selector) = peer.get_mut("podSelector") {
                    except(selector, others.iter().copied());
                }
            }
        }
    }
    own
}

/// Excludes pods from a selector by their names.
fn except<'a>(selector: &mut Value, names: impl Iterator<Item = &'a Name>) {
    let names: Vec<&Name> = names.collect();
    if names.is_empty() {
        return;
    }
    let exception = json!({"key": NAME_LABEL, "operator": "NotIn", "values": names});
    match selector["matchExpressions"].as_array_mut() {
        Some(expressions) => expressions.push(exception),
        None => selector["matchExpressions"] = json!([exception]),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn policy(name: &str, selector: Value, spec: Value) -> Value {
        let mut policy = json!({
            "kind": "NetworkPolicy",
            "metadata": {"name": name, "namespace": "n"},
            "spec": spec,
        });
        policy["spec"]["podSelector"] = selector;
        policy
    }

    fn component(name: &str) -> Value {
        json!({"matchLabels": {super::super::pods::COMPONENT: name}})
    }

    /// Evaluates the policies as a network would: whether `from` can connect to `to`.
    fn allowed(
        policies: &[Value],
        components: &BTreeMap<Name, String>,
        from: &str,
        to: &str,
    ) -> bool {
        let selects = |selector: &Value, pod: &str| {
            let label = |key: &str| match key {
                NAME_LABEL => pod,
                _ => components[pod].as_str(),
            };
            let mut labels = selector["matchLabels"].as_object().into_iter().flatten();
            let mut expressions = selector["matchExpressions"]
                .as_array()
                .into_iter()
                .flatten();
            labels.all(|(key, value)| value == label(key))
                && expressions.all(|expression| {
                    let values = expression["values"].as_array().into_iter().flatten();
                    let key = expression["key"].as_str().unwrap_or_default();
                    !values.clone().any(|value| value == label(key))
                })
        };
        let lets = |direction: &str, peers: &str, pod: &str, other: &str| {
            policies.iter().any(|policy| {
                selects(&policy["spec"]["podSelector"], pod)
                    && policy["spec"][direction]
                        .as_array()
                        .into_iter()
                        .flatten()
                        .any(|rule| {
                            let mut peers = rule[peers].as_array().into_iter().flatten();
                            peers.any(|peer| selects(&peer["podSelector"], other))
                        })
            })
        };
        lets("egress", "to", from, to) && lets("ingress", "from", to, from)
    }

    #[test]
    fn leaves_rules_without_pods_as_they_are() {
        let spec = json!({
            "ingress": [{"ports": [{"port": 1050}]}],
            "egress": [{"to": [{"ipBlock": {"cidr": "2000::/3"}}]}],
        });
        let base = policy("gateway", component("gateway"), spec);
        let name = "gateway-1".to_owned();
        let link = Link {
            from: name.clone(),
            to: "replica-0".to_owned(),
        };
        let copy = own(&base, &name, &BTreeSet::from([link]));
        for direction in ["ingress", "egress"] {
            assert_eq!(copy["spec"][direction], base["spec"][direction]);
        }
    }

    /// For each pair of pods, a cut must close the links between them and no others.
    #[test]
    fn cuts_exactly_the_given_links() {
        let peers = |names: &[&str]| -> Value {
            names
                .iter()
                .map(|name| json!({"podSelector": component(name)}))
                .collect()
        };
        let all = ["replica", "gateway", "membership"];
        let base = [
            policy("nothing", json!({}), json!({})),
            policy(
                "replica",
                component("replica"),
                json!({
                    "ingress": [{"from": peers(&all)}],
                    "egress": [{"to": peers(&["replica"])}, {"to": peers(&["membership"])}],
                }),
            ),
            policy(
                "gateway",
                component("gateway"),
                json!({
                    "ingress": [{}],
                    "egress": [{"to": peers(&["replica"])}, {"to": peers(&["membership"])}],
                }),
            ),
            policy(
                "membership",
                component("membership"),
                json!({
                    "ingress": [{"from": peers(&["replica", "gateway"])}],
                    "egress": [{"to": peers(&["replica"])}],
                }),
            ),
        ];
        let pods = [
            "replica-0",
            "replica-1",
            "replica-2",
            "gateway-1",
            "gateway-2",
            "membership",
        ];
        let components: BTreeMap<Name, String> = pods
            .map(|pod| {
                (
                    pod.to_owned(),
                    pod.split('-').next().unwrap_or_default().to_owned(),
                )
            })
            .into();
        let link = |from: &str, to: &str| Link {
            from: from.to_owned(),
            to: to.to_owned(),
        };
        for a in pods {
            for b in pods.iter().filter(|b| **b != a) {
                let links: BTreeSet<Link> = [link(a, b), link(b, a)].into();
                let policies = cut(&base, &components, &links);
                for from in pods {
                    for to in pods.iter().filter(|to| **to != from) {
                        let before = allowed(&base, &components, from, to);
                        let open = before && !links.contains(&link(from, to));
                        let now = allowed(&policies, &components, from, to);
                        assert_eq!(now, open, "{a} and {b} are cut: {from} to {to}");
                    }
                }
            }
        }
        assert_eq!(cut(&base, &components, &BTreeSet::new()), base);
    }
}
