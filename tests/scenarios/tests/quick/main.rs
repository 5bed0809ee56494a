//! The scenarios of `make test`: real processes and real disks on the main job of the product.

mod backup;
mod bugs;
mod classic;
mod failover;
mod failpoints;
mod files;
mod half_broken;
mod restart;
mod supervisor_commands;
mod upgrade;
mod user_commands;
